package org.waggle.sql.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.RunException;

/**
 * A database behind a JDBC URL. Queries run in a transaction that is read-only and rolled back, as far as the driver
 * supports that. Only the account's privileges can keep them from files and the network.
 */
public record JdbcDatabase(String url, List<String> tables, SqlLimits limits) implements Database {
    public JdbcDatabase {
        tables = List.copyOf(tables);
    }

    @Override
    public QueryResult query(String sql) throws QueryException {
        SqlText text = parse(sql);
        String select = text.singleSelect();
        return JdbcServer.of(url, limits).withConnection(connection -> {
            boolean isInTransaction = restrict(connection);
            try {
                return new LimitedQuery(connection, limits).run(select, text);
            } finally {
                if (isInTransaction && !connection.isClosed()) {
                    connection.rollback();
                }
            }
        });
    }

    /**
     * Makes the connection read-only and begins a transaction, where supported. Returns whether a transaction has
     * begun.
     */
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

    /**
     * Checks only that the text is a single SELECT. Validating on the server would open a connection for each row of a
     * dataset.
     */
    @Override
    public void validate(String sql) throws QueryException {
        parse(sql).singleSelect();
    }

    @Override
    public String schemas() {
        JdbcServer server = JdbcServer.of(url, limits);
        try {
            return server.withConnection(this::schemas);
        } catch (QueryException e) {
            throw RunException.input("Cannot read the tables of %s: %s", server, e.getMessage());
        }
    }

    private String schemas(Connection connection) throws SQLException {
        List<String> lines = new ArrayList<>();
        for (String table : tables) {
            lines.add(table + new LimitedQuery(connection, limits).columnsOf(table));
        }
        return String.join("\n", lines);
    }

    @Override
    public String toString() {
        return "JdbcDatabase" + tables;
    }
}
