package org.waggle.sql.database;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.storage.Storage;

/**
 * A DuckDB database in a temporary folder. Closing it deletes the folder; open instances keep reading the unlinked
 * file, so a killed executor leaves no data behind.
 */
final class DuckDbFile implements AutoCloseable {
    /** Settings of every DuckDB instance. A single thread makes row order and floating-point sums reproducible. */
    private static final Map<String, String> COMMON = Map.of(
            "threads", "1",
            "autoinstall_known_extensions", "false",
            "autoload_known_extensions", "false",
            // Otherwise one query that hits a bug in DuckDB would make all later ones fail.
            "disable_database_invalidation", "true",
            "jdbc_instance_cache", "false");

    private static final List<String> RESTRICTIONS = List.of(
            "SET GLOBAL TimeZone = 'UTC'",
            "SET temp_directory = ''",
            "SET enable_external_access = false",
            "SET lock_configuration = true");

    private final Path folder;

    DuckDbFile() throws IOException {
        EngineLibrary.DUCKDB.load();
        folder = Files.createTempDirectory("waggle-duckdb");
    }

    /** Imports the tables with their rows sorted, so that nothing depends on how Spark partitioned them. */
    void importTables(List<Snapshot> tables) throws IOException, SQLException {
        try (Connection connection = connect(Map.of("memory_limit", "1GiB"));
                Statement statement = connection.createStatement()) {
            for (Snapshot table : tables) {
                List<String> name = DuckDb.name(table);
                if (name.size() > 1) {
                    statement.execute("CREATE SCHEMA IF NOT EXISTS " + Quoting.quoted(name.subList(0, 1)));
                }
                statement.execute("CREATE TABLE %s AS FROM read_parquet(%s, hive_partitioning = false) ORDER BY ALL"
                        .formatted(Quoting.quoted(name), download(table)));
                if (name.size() > 1 && isUnambiguous(table, tables)) {
                    statement.execute("CREATE VIEW IF NOT EXISTS %s AS FROM %s"
                            .formatted(Quoting.quoted(name.subList(1, 2)), Quoting.quoted(name)));
                }
            }
        }
    }

    private static boolean isUnambiguous(Snapshot table, List<Snapshot> tables) {
        return tables.stream()
                        .filter(other -> last(other).equalsIgnoreCase(last(table)))
                        .count()
                == 1;
    }

    private static String last(Snapshot table) {
        return table.name().get(table.name().size() - 1);
    }

    /** Downloads a table's files, and returns their local paths as SQL literals. */
    private List<String> download(Snapshot table) throws IOException {
        Storage storage = table.storage().open();
        Path parts = Files.createTempDirectory(folder, "table");
        List<String> literals = new ArrayList<>();
        for (String uri : table.files()) {
            org.apache.hadoop.fs.Path remote = new org.apache.hadoop.fs.Path(uri);
            Path local = parts.resolve(literals.size() + ".parquet");
            try (InputStream in = storage.fileSystem(remote).open(remote)) {
                Files.copy(in, local);
            }
            literals.add(Quoting.literal(local.toString()));
        }
        return literals;
    }

    /** Opens an instance that cannot write, spill, read other files, load extensions or change its settings. */
    DuckDBConnection openRestricted(int memoryMib) throws SQLException {
        DuckDBConnection instance = connect(Map.of("duckdb.read_only", "true", "memory_limit", memoryMib + "MiB"));
        try (Statement statement = instance.createStatement()) {
            for (String restriction : RESTRICTIONS) {
                statement.execute(restriction);
            }
        }
        return instance;
    }

    private DuckDBConnection connect(Map<String, String> settings) throws SQLException {
        Properties properties = new Properties();
        properties.putAll(COMMON);
        properties.putAll(settings);
        return (DuckDBConnection)
                new DuckDBDriver().connect("jdbc:duckdb:" + folder.resolve("waggle_tables.duckdb"), properties);
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
