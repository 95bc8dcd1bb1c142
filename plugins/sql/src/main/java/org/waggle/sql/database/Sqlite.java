package org.waggle.sql.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** SQLite files, opened read-only. Several are attached under their names. */
public record Sqlite(List<SqliteFile> files, SqlLimits limits) implements Database {
    private static final Slots SLOTS = new Slots(Slots.EMBEDDED);

    private static final Set<Integer> OF_FILE = Set.of(
            SQLiteErrorCode.SQLITE_CANTOPEN.code,
            SQLiteErrorCode.SQLITE_CORRUPT.code,
            SQLiteErrorCode.SQLITE_IOERR.code,
            SQLiteErrorCode.SQLITE_NOTADB.code);

    private static final Set<Integer> OF_MEMORY =
            Set.of(SQLiteErrorCode.SQLITE_NOMEM.code, SQLiteErrorCode.SQLITE_TOOBIG.code);

    public Sqlite {
        files = List.copyOf(files);
        List<String> names = files.stream().map(SqliteFile::name).toList();
        if (names.stream().map(name -> name.toLowerCase(Locale.ROOT)).distinct().count() < names.size()) {
            throw RunException.input("Invalid tables: %s (must have distinct names)", names);
        }
    }

    @Override
    public QueryResult query(String sql) throws QueryException {
        SqlText text = parse(sql);
        return withConnection(connection -> {
            new SqliteSandbox(connection, limits).admit(sql, text);
            return new LimitedQuery(connection, limits).run(sql, text);
        });
    }

    @Override
    public void validate(String sql) throws QueryException {
        SqlText text = parse(sql);
        withConnection(connection -> {
            new SqliteSandbox(connection, limits).admit(sql, text);
            return true;
        });
    }

    @Override
    public SqlText parse(String sql) throws QueryException {
        return SqlText.ofSqlite(sql);
    }

    @Override
    public String schemas() {
        try {
            return withConnection(connection -> new SqliteSchemas(connection).text());
        } catch (QueryException e) {
            throw RunException.input("Cannot read the tables of %s: %s", shown(), e.getMessage());
        }
    }

    private <T> T withConnection(ConnectionWork<SQLiteConnection, T> work) throws QueryException {
        List<String> uris = files.stream().map(SqliteFile::readOnlyUri).toList();
        return SLOTS.run(new Deadline(shown(), limits), () -> {
            try (SQLiteConnection connection = connect(uris.size() == 1 ? uris.get(0) : ":memory:")) {
                if (uris.size() > 1) {
                    attach(connection, uris);
                }
                connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
                return work.on(connection);
            } catch (SQLException e) {
                throw classified(e);
            }
        });
    }

    private SQLiteConnection connect(String uri) {
        EngineLibrary.SQLITE.load();
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        config.enableLoadExtension(false);
        // Large sorts then go to unlinked temporary files. In memory nothing would bound them.
        config.setTempStore(SQLiteConfig.TempStore.FILE);
        try {
            return (SQLiteConnection) config.createConnection("jdbc:sqlite:" + uri);
        } catch (SQLException e) {
            throw new RunException(FailureKind.INPUT, "Cannot open %s: %s".formatted(shown(), reason(e)), e);
        }
    }

    private void attach(Connection connection, List<String> uris) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (int i = 0; i < uris.size(); i++) {
                statement.execute("ATTACH %s AS %s"
                        .formatted(
                                Quoting.literal(uris.get(i)),
                                Quoting.quoted(List.of(files.get(i).name()))));
            }
        }
    }

    private QueryException classified(SQLException failure) {
        if (OF_FILE.contains(failure.getErrorCode())) {
            throw new RunException(
                    FailureKind.INPUT, "Cannot read %s: %s".formatted(shown(), reason(failure)), failure);
        }
        return OF_MEMORY.contains(failure.getErrorCode())
                ? QueryException.outOfMemory(limits)
                : new QueryException(reason(failure));
    }

    /** Returns SQLite's own message, which the driver puts in parentheses after a description of the error code. */
    private static String reason(SQLException failure) {
        return String.valueOf(failure.getMessage())
                .replaceFirst("(?s)\\A\\[SQLITE_\\w+] [^(]*\\((.*)\\)\\z", "$1")
                .replaceAll("\\s+", " ");
    }

    private String shown() {
        return files.stream().map(SqliteFile::name).collect(Collectors.joining(", ", "the SQLite database ", ""));
    }
}
