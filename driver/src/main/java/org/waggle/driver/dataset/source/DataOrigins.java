package org.waggle.driver.dataset.source;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.lake.ConnectedTable;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/** Resolves a task's settings to the files or table that hold its rows. */
public record DataOrigins(SparkSession spark, Storage storage) {
    /**
     * Returns the task's main files or table, without the separate data that {@link #heldOut} returns.
     *
     * @throws org.waggle.common.failure.RunException if there is no such data
     */
    public DataOrigin all(RowTask task) {
        if (task instanceof Dataset files) {
            return files(files.path(), files.format());
        }
        if (task instanceof Table table) {
            return query(table.path(), table.query());
        }
        throw RunException.input(
                "Invalid task: query (only a phase's task can query the run's rollouts; for another run:"
                        + " {type: table, sql: \"SELECT … FROM parquet.`runs/a/rollouts`\"})");
    }

    /** Returns the separate data of each held-out set; none if the held-out set is a fraction of all rows. */
    public List<DataOrigin> heldOut(RowTask task) {
        return task.heldOut().parts().stream()
                .flatMap(set -> heldOut(task, set).stream())
                .toList();
    }

    /** Returns the data of one of a task's held-out sets, or empty if that is a fraction of all rows. */
    public Optional<DataOrigin> heldOut(RowTask task, HeldOut set) {
        if (set instanceof HeldOut.Files other && task instanceof Dataset files) {
            return Optional.of(
                    files(other.path(), files.format(), finder -> finder.heldOut(other.path(), files.path())));
        }
        return set instanceof HeldOut.Rows other
                ? Optional.of(query(Table.shown(other.name()), other.query()))
                : Optional.empty();
    }

    /** Returns a task's test splits that are passed over for other held-out data: tables, or files of its folder. */
    public List<DataOrigin> otherTests(RowTask task) {
        Stream<DataOrigin> tables = task.heldOut().parts().stream()
                .flatMap(set -> set instanceof HeldOut.Rows rows ? rows.tests().stream() : Stream.empty())
                .distinct()
                .map(name -> query(name, Table.query(name, "")));
        return Stream.concat(tables, task instanceof Dataset files ? testFiles(files) : Stream.empty())
                .toList();
    }

    private Stream<DataOrigin> testFiles(Dataset task) {
        return task.heldOut().splitsTrainingData()
                ? Stream.empty()
                : new DataFiles(storage, task.format())
                        .otherTests(task.path(), task.heldOut().paths()).stream()
                                .map(split -> files(task.path(), task.format(), finder -> split));
    }

    /** Returns the training data of a path. A table folder is read through its connector, if the session has it. */
    public DataOrigin files(String path, DataFormat format) {
        return files(path, format, finder -> finder.of(path));
    }

    private DataOrigin files(String path, DataFormat format, Function<DataFiles, List<FileStatus>> split) {
        DataFiles finder = new DataFiles(storage, format);
        FolderTables tables = FolderTables.of(finder, path);
        Optional<ConnectedTable> table = tables.connected(spark, () -> split.apply(finder));
        return table.isPresent()
                ? new DataOrigin.Rows(table.get())
                : new DataOrigin.Files(split.apply(finder), tables.asPlainFiles());
    }

    /** As {@link #files(String, DataFormat)}, for the data of all splits. */
    public DataOrigin allSplits(String path, DataFormat format) {
        return files(path, format, finder -> finder.all(path));
    }

    /** As {@link #allSplits}, but only the held-out and test splits if there is a train split beside them. */
    public DataOrigin forEvaluation(String path, DataFormat format) {
        return files(path, format, finder -> finder.forEvaluation(path));
    }

    /** Infers the column of each role in the training data of a path. */
    public SortedMap<String, String> columns(String path, DataFormat format, ReadingModel model) {
        return files(path, format) instanceof DataOrigin.Rows table
                ? TableSchemaInference.columns(table.rows(), path, model)
                : new FileSchemaInference(
                                storage,
                                path,
                                model,
                                Optional.of(Scans.on(spark, line -> {})),
                                spark.sparkContext().getConf())
                        .columns(format);
    }

    private DataOrigin query(String path, String query) {
        return new DataOrigin.Rows(TableSchemaInference.rows(spark, path, query));
    }
}
