package org.waggle.driver.dataset.tables;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.TableReader;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;

/** Copies the tables of {@link TableReader}s to Parquet, and binds the components to the copies. */
public final class TableSnapshots {
    private final Storage storage;
    private final SerializableStorage shipped;
    private final Path folder;
    private final Optional<Path> stored;
    private final Consumer<String> log;
    private final Map<String, Snapshot> snapshots = new LinkedHashMap<>();

    /**
     * Creates the snapshots of one command.
     *
     * @param folder visible to executors; copies that are there are reused, and missing ones are written
     * @param stored a run's folder of tables, whose copies are preferred; it is only read
     * @param log receives a line for each table
     */
    public TableSnapshots(JavaSparkContext spark, Path folder, Optional<Path> stored, Consumer<String> log) {
        this.storage = new Storage(spark.hadoopConfiguration());
        this.shipped = new SerializableStorage(spark.hadoopConfiguration());
        this.folder = folder;
        this.stored = stored;
        this.log = log;
    }

    /** Returns whether a recipe, or a part of one, has components to bind. It needs no Spark. */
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
        return Components.replace(root, TableReader.class, reader -> reader.bind(tables(reader), environment));
    }

    private List<Snapshot> tables(TableReader reader) {
        return reader.sparkTables().stream()
                .map(table -> snapshots.computeIfAbsent(table, text -> snapshot(new TableSource(text), reader)))
                .toList();
    }

    private Snapshot snapshot(TableSource source, TableReader reader) {
        TableCopy copy = stored.map(parent -> new TableCopy(storage, source, parent))
                .filter(TableCopy::exists)
                .orElseGet(() -> new TableCopy(storage, source, folder));
        if (!copy.exists()) {
            copy.write(SparkSession.builder().getOrCreate(), reader.maxTableRows());
        }
        List<FileStatus> files = copy.files();
        long bytes = files.stream().mapToLong(FileStatus::getLen).sum();
        log.accept("table: %s, a snapshot of %,d bytes".formatted(source.text(), bytes));
        List<String> uris =
                files.stream().map(file -> file.getPath().toString()).sorted().toList();
        return new Snapshot(copy.id(), source.name(), uris, shipped);
    }

    /** Returns the tables that have been bound. */
    List<Snapshot> all() {
        return new ArrayList<>(snapshots.values());
    }
}
