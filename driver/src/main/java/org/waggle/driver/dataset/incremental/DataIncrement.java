package org.waggle.driver.dataset.incremental;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.lake.ConnectedTable;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * The data for one run of a series: the new rows, and the previous run's held-out problems.
 *
 * @param all the old and the new rows
 * @param added the new rows, if any
 * @param watermark the watermark after these rows
 * @param heldOutBefore the previous run's snapshot folder; empty for the first run
 * @param skipped the data that were passed over
 * @param warnings describe the skipped and repeated data
 */
public record DataIncrement(
        DataOrigin all,
        Optional<DataOrigin> added,
        Watermark watermark,
        Optional<Path> heldOutBefore,
        Skipped skipped,
        List<Warning> warnings) {
    /** How far ahead a date may be before it counts as wrong. Local times are up to 14 hours ahead of UTC. */
    static final Duration CLOCK_TOLERANCE = Duration.ofDays(1);

    /**
     * Returns the recipe's data added since the watermark, or all of it if there is no watermark.
     *
     * @param now files and rows dated after this time are left for a later run
     * @param heldOutBefore the snapshot folder of the run that wrote the watermark
     * @throws RunException if the task has no data that the rule applies to, or the data cannot be found
     */
    public static DataIncrement since(
            Storage storage,
            Recipe recipe,
            NewDataRecipe rule,
            Optional<Watermark> watermark,
            Optional<Path> heldOutBefore,
            Instant now) {
        if (!(recipe.task() instanceof RowTask task)) {
            throw RunException.input(
                    "Invalid task: it reads no data (must be of type dataset or table: a series trains on"
                            + " the data added since its last run)");
        }
        DataOrigins origins = new DataOrigins(SparkSession.builder().getOrCreate(), storage);
        DataOrigin all = origins.all(task);
        if (all instanceof DataOrigin.Rows table && rule instanceof NewDataRecipe.Column column) {
            NewRows.Taken taken = new NewRows(column, now).since(watermark, table.rows());
            Optional<DataOrigin> rows = taken.rows().map(added -> new DataOrigin.Rows(added, table.folder()));
            return new DataIncrement(all, rows, taken.watermark(), heldOutBefore, taken.skipped(), taken.warnings());
        }
        if (task instanceof Table) {
            throw RunException.input(
                    "Invalid scheduled.new-data: it applies to files (must be {type: column, name: …} to"
                            + " detect a table's new rows)");
        }
        if (rule instanceof NewDataRecipe.Column) {
            throw RunException.input(
                    "Invalid scheduled.new-data: it applies to tables (must be of type modified or partition for files)%s",
                    all.warnings().stream()
                            .map(warning -> "; " + warning.message())
                            .collect(Collectors.joining()));
        }
        return ofFiles(all, new NewFiles(rule, now), watermark, heldOutBefore);
    }

    /** Of a table folder, only the files that its connector reads count, so that none is consumed before its commit. */
    private static DataIncrement ofFiles(
            DataOrigin all, NewFiles rule, Optional<Watermark> watermark, Optional<Path> heldOutBefore) {
        Optional<ConnectedTable> table = all instanceof DataOrigin.Rows rows ? rows.folder() : Optional.empty();
        List<FileStatus> current =
                table.map(ConnectedTable::currentFiles).orElseGet(() -> ((DataOrigin.Files) all).found());
        NewFiles.Taken taken = rule.since(watermark, current);
        List<Warning> warnings = new ArrayList<>(taken.warnings());
        Optional<DataOrigin> rows = Optional.empty();
        if (!taken.files().isEmpty() && table.isPresent()) {
            rows = Optional.of(new DataOrigin.Rows(table.get().only(taken.files())));
            watermark.flatMap(before -> rule.repeats(before, current)).ifPresent(warnings::add);
        } else if (!taken.files().isEmpty()) {
            rows = Optional.of(new DataOrigin.Files(taken.files(), all.warnings()));
        }
        return new DataIncrement(all, rows, taken.watermark(), heldOutBefore, taken.skipped(), warnings);
    }

    /** Returns whether there is no new data. */
    public boolean isEmpty() {
        return added.isEmpty();
    }

    /** Returns the new rows; there must be some. */
    public DataOrigin rows() {
        return added.orElseThrow();
    }

    /** Writes the watermark that marks these rows as consumed, and what was skipped, into a run's data folder. */
    public void write(Storage storage, Path data) {
        watermark.write(storage, data);
        skipped.write(storage, data);
    }

    /** Returns the warnings about the way in which the data are read, which a snapshot of the new rows also has. */
    public List<Warning> sourceWarnings() {
        return all.warnings();
    }
}
