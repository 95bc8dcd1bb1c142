package org.waggle.sql.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.sqlite.SQLiteConfig;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TableReader.Snapshot;

/**
 * Snapshots of Spark tables in a temporary SQLite file, which each JVM builds on first use. DuckDB reads the Parquet
 * files. Each table is named by the last part of its qualified Spark name.
 */
public record SqliteImport(List<Snapshot> tables, SqlLimits limits) implements Database {
    private static final int READER_MEMORY_MIB = 1024;

    /** A column with its type in DuckDB. */
    private record Column(String name, String type) {
        String declaration() {
            if (type.matches("BOOLEAN|U?(?:TINY|SMALL|BIG)INT|U?INTEGER")) {
                return name + " INTEGER";
            }
            if (type.matches("FLOAT|DOUBLE|DECIMAL\\([\\d, ]*\\)")) {
                return name + " REAL";
            }
            return name + (isBlob() ? " BLOB" : " TEXT");
        }

        /**
         * Returns the DuckDB expression that reads this column. Numbers are read as text, which SQLite converts as it
         * does a query's literals.
         */
        String value() {
            return isBlob() ? name : name + (type.equals("BOOLEAN") ? "::INTEGER" : "") + "::VARCHAR";
        }

        boolean isBlob() {
            return type.equals("BLOB");
        }
    }

    public SqliteImport {
        tables = List.copyOf(tables);
        List<String> names = tables.stream().map(SqliteImport::name).toList();
        if (names.stream().map(name -> name.toLowerCase(Locale.ROOT)).distinct().count() < names.size()) {
            throw RunException.input("Invalid tables: %s (must have distinct names with engine: sqlite)", names);
        }
    }

    @Override
    public QueryResult query(String sql) throws QueryException {
        return imported().query(sql);
    }

    @Override
    public void validate(String sql) throws QueryException {
        imported().validate(sql);
    }

    @Override
    public SqlText parse(String sql) throws QueryException {
        return SqlText.ofSqlite(sql);
    }

    @Override
    public String schemas() {
        return imported().schemas();
    }

    private static String name(Snapshot table) {
        return table.name().get(table.name().size() - 1);
    }

    private Sqlite imported() {
        Path file = TemporaryDatabases.OF_PROCESS.file(
                tables.stream().map(Snapshot::id).toList(), () -> write());
        String uri = new org.apache.hadoop.fs.Path(file.toUri()).toString();
        return new Sqlite(List.of(new SqliteFile(tables.get(0), "tables", uri)), limits);
    }

    private Path write() {
        EngineLibrary.SQLITE.load();
        try (DuckDbFile reader = new DuckDbFile()) {
            reader.importTables(tables);
            Path file = Files.createTempFile("waggle-", ".sqlite");
            file.toFile().deleteOnExit();
            try (Connection source = reader.openRestricted(READER_MEMORY_MIB);
                    Connection target = new SQLiteConfig().createConnection("jdbc:sqlite:" + file)) {
                target.setAutoCommit(false);
                for (Snapshot table : tables) {
                    copy(source, Quoting.quoted(DuckDb.name(table)), target, Quoting.quoted(List.of(name(table))));
                }
                target.commit();
            }
            return file;
        } catch (IOException | SQLException e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot import the tables into SQLite: " + e.getMessage(), e);
        }
    }

    private static void copy(Connection source, String from, Connection target, String to) throws SQLException {
        List<Column> columns = columns(source, from);
        try (Statement create = target.createStatement()) {
            create.execute("CREATE TABLE %s(%s)"
                    .formatted(to, columns.stream().map(Column::declaration).collect(Collectors.joining(", "))));
        }
        String values = columns.stream().map(Column::value).collect(Collectors.joining(", "));
        String places = String.join(", ", Collections.nCopies(columns.size(), "?"));
        try (Statement select = source.createStatement();
                ResultSet rows = select.executeQuery("SELECT %s FROM %s".formatted(values, from));
                PreparedStatement insert =
                        target.prepareStatement("INSERT INTO %s VALUES (%s)".formatted(to, places))) {
            while (rows.next()) {
                for (int i = 1; i <= columns.size(); i++) {
                    insert.setObject(i, columns.get(i - 1).isBlob() ? rows.getBytes(i) : rows.getString(i));
                }
                insert.executeUpdate();
            }
        }
    }

    private static List<Column> columns(Connection source, String table) throws SQLException {
        try (Statement select = source.createStatement();
                ResultSet none = select.executeQuery("FROM %s LIMIT 0".formatted(table))) {
            ResultSetMetaData schema = none.getMetaData();
            List<Column> columns = new ArrayList<>();
            for (int i = 1; i <= schema.getColumnCount(); i++) {
                columns.add(new Column(Quoting.quoted(List.of(schema.getColumnLabel(i))), schema.getColumnTypeName(i)));
            }
            return columns;
        }
    }
}
