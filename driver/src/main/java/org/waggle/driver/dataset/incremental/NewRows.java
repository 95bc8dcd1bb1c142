package org.waggle.driver.dataset.incremental;

import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.SmallBatches;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.spark.HadoopSettings;

/**
 * Finds the rows that a series has not seen: those of which the data have more copies than any earlier run found.
 *
 * @param scratch a folder for counts, which the result reads until the caller deletes it
 * @param migration counts what a run with a {@link Watermark} has seen of some data
 */
public record NewRows(
        SparkSession spark,
        ScheduledRecipe.Series settings,
        RowKeys keys,
        Path scratch,
        BiFunction<Run, DataOrigin, ContentCounts> migration) {
    /** A finished run of the series, and its data folder. */
    public record Run(int number, Path data) {}

    /**
     * The result of a search.
     *
     * @param increment empty if no row has arrived since the last run
     * @param waits whether data that may be incomplete were left for a later run
     */
    public record Found(Optional<DataIncrement> increment, boolean waits) {}

    /**
     * Searches the data.
     *
     * @param last the latest run, which decides whether anything has arrived
     * @param start the run to continue, whose successors' rows are new again
     * @param seed draws the rows to replay
     */
    public Found in(DataOrigin all, Optional<Run> last, Optional<Run> start, Instant now, long seed) {
        CompleteData complete = CompleteData.of(all, settings.newData(), now);
        if (complete.rows().isEmpty()) {
            return new Found(Optional.empty(), true);
        }
        DataOrigin rows = complete.rows().get();
        ContentCounts counts = counted(rows);
        if (last.map(run -> counts.without(seen(run, rows))).orElse(counts).rows() == 0) {
            return new Found(Optional.empty(), complete.waits());
        }
        // A value that stays the newest while other rows arrive comes from a wrong clock, and would wait forever.
        boolean hasWaited = !complete.newest().isEmpty()
                && last.flatMap(this::arrivals)
                        .filter(before -> before.newest().equals(complete.newest()))
                        .isPresent();
        DataIncrement increment = hasWaited
                ? increment(all, counted(all), start, complete.newest(), seed)
                : increment(rows, counts, start, complete.newest(), seed);
        return new Found(Optional.of(increment), complete.waits() && !hasWaited);
    }

    private DataIncrement increment(
            DataOrigin rows, ContentCounts counts, Optional<Run> start, String newest, long seed) {
        if (start.isEmpty()) {
            // The choice leaves rows that have arrived since the count to the next run.
            return new DataIncrement(
                    rows.only(counts.choice(keys)),
                    Optional.empty(),
                    counts,
                    new Arrivals(counts.rows(), 0, newest, keys.readsAll()));
        }
        ContentCounts seen = seen(start.get(), rows);
        ContentCounts added = counts.without(seen);
        ContentCounts earlier = counts.among(seen);
        long newRows = added.rows();
        long replayed = Math.min(earlier.rows(), Math.round(newRows * settings.replay() / (1 - settings.replay())));
        return new DataIncrement(
                rows.only(added.choice(keys)),
                Optional.of(new DataIncrement.Earlier(
                        rows.only(earlier.sample(replayed, seed).choice(keys)),
                        start.get().data())),
                counts.or(seen),
                new Arrivals(newRows, replayed, newest, keys.readsAll()));
    }

    private ContentCounts counted(DataOrigin rows) {
        return stored(ContentCounts.of(keys.open(spark, rows), keys), "now");
    }

    private ContentCounts seen(Run run, DataOrigin rows) {
        Optional<RowKeys> own = arrivals(run).map(stored -> new RowKeys(keys.task(), stored.readsAll()));
        if (own.isEmpty()) {
            return stored(migration.apply(run, rows), "seen");
        }
        ContentCounts seen = ContentCounts.read(spark, DataIncrement.seenBy(run.data()));
        if (own.get().equals(keys)) {
            return seen;
        }
        // The recipe has gained or lost code that reads all columns, so the rows that were seen get other keys.
        Source source = new RowKeys(keys.task(), true).open(spark, rows.only(seen.choice(own.get())));
        return stored(ContentCounts.of(source, keys), "seen");
    }

    private Optional<Arrivals> arrivals(Run run) {
        return Arrivals.of(HadoopSettings.storage(spark), run.data());
    }

    private ContentCounts stored(ContentCounts counts, String name) {
        spark.sparkContext().setJobDescription("data");
        return ReadFailure.translating(
                keys.task().path(),
                () -> SmallBatches.during(spark, keys.task(), () -> counts.stored(new Path(scratch, name))));
    }
}
