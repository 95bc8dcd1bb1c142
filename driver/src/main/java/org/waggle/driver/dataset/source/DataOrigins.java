package org.waggle.driver.dataset.source;

import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.executor.task.DataFormat;
import org.waggle.executor.task.Dataset;
import org.waggle.executor.task.HeldOut;
import org.waggle.executor.task.RowTask;
import org.waggle.executor.task.Table;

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
                    new DataOrigin.Files(new DataFiles(storage, files.format()).heldOut(other.path(), files.path())));
        }
        return set instanceof HeldOut.Rows other
                ? Optional.of(query(Table.shown(other.name()), other.query()))
                : Optional.empty();
    }

    private DataOrigin files(String path, DataFormat format) {
        return new DataOrigin.Files(new DataFiles(storage, format).of(path));
    }

    private DataOrigin query(String path, String query) {
        return new DataOrigin.Rows(TableSchemaInference.rows(spark, path, query));
    }
}
