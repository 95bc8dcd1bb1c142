package org.waggle.sql.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.waggle.common.failure.RunException;

/**
 * A database behind a JDBC URL. Queries run in a transaction that is read-only and rolled back, as far as the driver
 * supports that. Only the account's privileges can keep them from files and the network.
 */
public record JdbcDatabase(String url, List<String> tables, SqlLimits limits) implements Database {
    /** SQLSTATE classes of a lost connection, a server without resources, and its shutdown. */
    private static final List<String> OF_SERVER = List.of("08", "53", "57P");

    /** Copies the list. */
    public JdbcDatabase {
        tables = List.copyOf(tables);
    }

    @Override
    public QueryResult query(String sql) throws QueryException {
        SqlText text = new SqlText(sql);
        String select = text.singleSelect();
        JdbcUrl target = new JdbcUrl(url);
        return new Deadline(target.toString(), limits).await(() -> query(target, select, text));
    }

    private QueryResult query(JdbcUrl target, String select, SqlText text) throws QueryException {
        try (Connection connection = target.connect()) {
            boolean isInTransaction = restrict(connection);
            try {
                return new LimitedQuery(connection, limits).run(select, text);
            } finally {
                if (isInTransaction && !connection.isClosed()) {
                    connection.rollback();
                }
            }
        } catch (SQLException e) {
            String message = target.redact(QueryException.of(e).getMessage());
            if (OF_SERVER.stream().anyMatch(Objects.toString(e.getSQLState(), "")::startsWith)) {
                throw RunException.input("Cannot query %s: %s", target, message);
            }
            throw new QueryException(message);
        }
    }

    /** Returns whether a transaction has begun. */
    private static boolean restrict(Connection connection) throws SQLException {
        try {
            connection.setReadOnly(true);
        } catch (SQLException e) {
            // Only a hint, which the drivers of Hive, SQLite and DuckDB refuse.
        }
        boolean hasTransactions = connection.getMetaData().supportsTransactions();
        if (hasTransactions) {
            connection.setAutoCommit(false);
        }
        return hasTransactions;
    }

    /** Does not connect: that would open a connection for each row of a dataset. */
    @Override
    public void validate(String sql) throws QueryException {
        new SqlText(sql).singleSelect();
    }

    @Override
    public String schemas() {
        JdbcUrl target = new JdbcUrl(url);
        try {
            return new Deadline(target.toString(), limits).await(() -> schemas(target));
        } catch (QueryException e) {
            throw RunException.input("Cannot read the tables of %s: %s", target, target.redact(e.getMessage()));
        }
    }

    private String schemas(JdbcUrl target) throws QueryException {
        try (Connection connection = target.connect()) {
            List<String> lines = new ArrayList<>();
            for (String table : tables) {
                lines.add(table + new LimitedQuery(connection, limits).columnsOf(table));
            }
            return String.join("\n", lines);
        } catch (SQLException e) {
            throw QueryException.of(e);
        }
    }

    @Override
    public String toString() {
        return "JdbcDatabase" + tables;
    }
}
