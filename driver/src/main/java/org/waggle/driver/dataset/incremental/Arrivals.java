package org.waggle.driver.dataset.incremental;

import java.time.Instant;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.Origin;
import org.waggle.driver.dataset.source.Origins;
import org.waggle.executor.task.RowTask;
import org.waggle.executor.task.Table;

/** The data for one run of a series: the new rows, and the previous run's held-out problems. */
public final class Arrivals {
    private final Optional<Origin> rows;
    private final Watermark watermark;
    private final Optional<Path> heldOutBefore;

    /**
     * Describes one run's data.
     *
     * @param rows the new rows, if any
     * @param watermark the watermark after these rows
     * @param heldOutBefore the previous run's snapshot folder; empty for the first run
     */
    Arrivals(Optional<Origin> rows, Watermark watermark, Optional<Path> heldOutBefore) {
        this.rows = rows;
        this.watermark = watermark;
        this.heldOutBefore = heldOutBefore;
    }

    /**
     * Returns the recipe's data added since the watermark, or all of it if there is no watermark.
     *
     * @param now files modified after this time are left for a later run
     * @param heldOutBefore the snapshot folder of the run that wrote the watermark
     * @throws RunException if the task has no data that the rule applies to, or the data cannot be found
     */
    public static Arrivals since(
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
        Origins origins = new Origins(SparkSession.builder().getOrCreate(), storage);
        Origin all = origins.all(task);
        if (all instanceof Origin.Rows table && rule instanceof NewDataRecipe.Column column) {
            NewRows.Taken taken = new NewRows(column).since(watermark, table.rows());
            return new Arrivals(taken.rows().map(Origin.Rows::new), taken.watermark(), heldOutBefore);
        }
        if (all instanceof Origin.Files files && !(rule instanceof NewDataRecipe.Column)) {
            NewFiles.Taken taken = new NewFiles(rule, now).since(watermark, files.found());
            Optional<Origin> found =
                    taken.files().isEmpty() ? Optional.empty() : Optional.of(new Origin.Files(taken.files()));
            return new Arrivals(found, taken.watermark(), heldOutBefore);
        }
        throw RunException.input(
                "Invalid scheduled.new-data: %s",
                task instanceof Table
                        ? "it applies to files (must be {type: column, name: …} to detect a table's new rows)"
                        : "it applies to tables (must be of type modified or partition for files)");
    }

    /** Returns whether there is no new data. */
    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Returns the new rows; there must be some. */
    public Origin rows() {
        return rows.orElseThrow();
    }

    /** Returns the watermark after these rows. */
    public Watermark watermark() {
        return watermark;
    }

    /** Returns the previous run's snapshot folder, if any. */
    public Optional<Path> heldOutBefore() {
        return heldOutBefore;
    }
}
