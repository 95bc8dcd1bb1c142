package org.waggle.driver.dataset.tables;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.TableReader;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.spi.TableReader.Snapshot.Format;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.SqliteFiles;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.CountedParquet;
import org.waggle.driver.spark.files.DriverFiles;

/** Copies the tables and SQLite files of {@link TableReader}s, and binds the components to the copies. */
public final class TableSnapshots {
    private final Storage storage;
    private final SerializableStorage shipped;
    private final Supplier<Path> folder;
    private final boolean copiesSqlite;
    private final Optional<Path> stored;
    private final Log log;
    private final Map<String, Snapshot> tables = new LinkedHashMap<>();
    private final Map<String, Snapshot> folders = new LinkedHashMap<>();

    /**
     * Creates the snapshots of one command.
     *
     * @param folder visible to executors; copies that are there are reused, and missing ones are written
     * @param stored a run's folder of tables, whose copies are preferred; it is only read
     * @param log receives a line for each table
     */
    public TableSnapshots(JavaSparkContext spark, Path folder, Optional<Path> stored, Log log) {
        this(HadoopSettings.of(spark), () -> folder, true, stored.map(new DriverFiles(spark)::readable), log);
    }

    private TableSnapshots(
            Configuration hadoop, Supplier<Path> folder, boolean copiesSqlite, Optional<Path> stored, Log log) {
        this.storage = new Storage(hadoop);
        this.shipped = new SerializableStorage(hadoop);
        this.folder = folder;
        this.copiesSqlite = copiesSqlite;
        this.stored = stored;
        this.log = log;
    }

    /**
     * Returns temporary table snapshots for a command that runs in a single process. SQLite files are read in place
     * instead of being copied.
     *
     * @param folder starts Spark and returns the folder for copies; called only if there is a table to copy
     */
    public static TableSnapshots inProcess(
            Configuration hadoop, Supplier<Path> folder, Optional<Path> stored, Log log) {
        return new TableSnapshots(hadoop, folder, false, stored, log);
    }

    /** Returns whether a recipe, or a part of one, has components that need table snapshots. Does not start Spark. */
    public static boolean areNeeded(Object recipe) {
        return !Components.find(recipe, TableReader.class).isEmpty();
    }

    /**
     * Returns a recipe, or any record or map of components, with its table readers bound.
     *
     * @throws org.waggle.common.failure.RunException if a table cannot be read or is too large
     */
    @SuppressWarnings("unchecked") // Components.replace keeps the type of a record.
    public <T> T bind(T recipe) {
        if (!areNeeded(recipe)) {
            return recipe;
        }
        Environment none = new Environment.None();
        Object partly = Components.replace(recipe, Environment.class, environment -> bind(environment, none));
        return (T) bind(
                partly,
                Components.find(partly, Environment.class).stream().findFirst().orElse(none));
    }

    private Object bind(Object root, Environment environment) {
        return Components.replace(root, TableReader.class, reader -> reader.bind(snapshots(reader), environment));
    }

    private List<Snapshot> snapshots(TableReader reader) {
        return Stream.concat(
                        reader.sparkTables().stream()
                                .map(table -> tables.computeIfAbsent(table, text -> table(text, reader))),
                        reader.sqliteFolders().stream().map(path -> folders.computeIfAbsent(path, this::sqliteFolder)))
                .toList();
    }

    private Optional<TableCopy> storedCopy(String text) {
        return stored.map(parent -> new TableCopy(storage, text, parent)).filter(TableCopy::exists);
    }

    private Snapshot table(String text, TableReader reader) {
        SqliteSource sqlite = new SqliteSource(storage, text);
        Optional<TableCopy> kept = storedCopy(text);
        if (kept.isEmpty() && !copiesSqlite && sqlite.isFile()) {
            return inPlace(SqliteFiles.name(sqlite.file()), sqlite.file(), Format.SQLITE);
        }
        TableCopy copy = kept.orElseGet(() -> new TableCopy(storage, text, folder.get()));
        if (!copy.exists() && sqlite.isFile()) {
            copy.write(target -> sqlite.copy(Map.of("database", sqlite.file()), target));
        } else if (!copy.exists()) {
            SparkSession session = SparkSession.builder().getOrCreate();
            ScanProgress.shown(
                    JavaSparkContext.fromSparkContext(session.sparkContext()), "copying table " + text, log, () -> {
                        copy.write(session, reader.maxTableRows());
                        return copy;
                    });
        } else {
            new CountedParquet(storage, copy.folder()).requireIntact();
        }
        List<FileStatus> files = copy.files();
        log.accept("table: %s, a snapshot of %,d bytes".formatted(text, bytes(files)));
        copy.warnings().forEach(log::warn);
        List<String> uris =
                files.stream().map(file -> file.getPath().toString()).sorted().toList();
        return uris.stream().anyMatch(uri -> uri.endsWith(".sqlite"))
                ? new Snapshot(copy.id(), List.of(SqliteFiles.name(new Path(text))), uris, shipped, Format.SQLITE)
                : new Snapshot(copy.id(), new TableSource(text).name(), uris, shipped, Format.PARQUET);
    }

    private Snapshot sqliteFolder(String text) {
        SqliteSource source = new SqliteSource(storage, text);
        Optional<TableCopy> kept = storedCopy(text);
        if (kept.isEmpty() && !copiesSqlite) {
            log.accept("databases: %s, %,d SQLite files"
                    .formatted(text, source.databases().size()));
            return inPlace(text, storage.qualified(text), Format.SQLITE_FOLDER);
        }
        TableCopy copy = kept.orElseGet(() -> new TableCopy(storage, text, folder.get()));
        if (!copy.exists()) {
            copy.write(target -> source.copy(source.databases(), target));
        }
        List<FileStatus> files = copy.files();
        log.accept("databases: %s, a snapshot of %,d SQLite files and %,d bytes"
                .formatted(text, files.size(), bytes(files)));
        return new Snapshot(copy.id(), List.of(text), List.of(copy.folder().toString()), shipped, Format.SQLITE_FOLDER);
    }

    private Snapshot inPlace(String name, Path path, Format format) {
        return new Snapshot(UUID.randomUUID().toString(), List.of(name), List.of(path.toString()), shipped, format);
    }

    private static long bytes(List<FileStatus> files) {
        return files.stream().mapToLong(FileStatus::getLen).sum();
    }

    /** Returns the Parquet snapshots of the Spark tables that components have been bound to so far. */
    List<Snapshot> parquetTables() {
        return tables.values().stream()
                .filter(table -> table.format() == Format.PARQUET)
                .toList();
    }
}
