package org.waggle.driver.dataset.snapshot;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.max;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.SmallBatches;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.Consumers;
import org.waggle.driver.dataset.validation.RowSplit;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.executor.prompt.task.HeldOut;

/**
 * Chooses where training data is split. Each prompt hashes to a {@link Fingerprint#share number in [0, 1)}, and is held
 * out if that is below the cutoff, so the split depends on neither the order nor the partitions of the rows.
 *
 * @param snapshot reads and validates the rows
 * @param trained the data to split
 */
record HeldOutCutoff(Snapshot snapshot, DataOrigin trained) {
    private static final String HASH = "value";

    /** By how much whole conversations may raise the held-out fraction. */
    private static final double MAX_EXCESS = 0.2;

    /** Each longer opening costs a pass over the data. Beyond this one, rows are split by their whole prompt. */
    private static final int MAX_REPLIES = 3;

    /** Returns the split that is known before any row is read. A sample gets its proportion of a count. */
    static RowSplit initial(HeldOut heldOut, Consumers consumers, RowSample sample) {
        if (heldOut instanceof HeldOut.Marked) {
            // Nothing would read the held-out rows of a phase that only scores or samples a task of its own.
            boolean isRead =
                    !consumers.onlyMeasure() || !consumers.phases().stream().allMatch(PhaseRecipe::hasOwnTask);
            return new RowSplit(isRead ? HeldOut.Marked.OTHERWISE.share() : 0, RowSplit.Marks.COUNTED);
        }
        if (heldOut instanceof HeldOut.Count held && !sample.isAll()) {
            return new RowSplit((double) held.count() / sample.total(), RowSplit.Marks.IGNORED);
        }
        return new RowSplit(heldOut instanceof HeldOut.Share held ? held.share() : 0, RowSplit.Marks.IGNORED);
    }

    private Snapshot splitAt(double cutoff) {
        return snapshot.splitBy(snapshot.split().at(cutoff));
    }

    /**
     * Writes the rows of a whole dataset. A fraction holds out whole conversations, by their opening. If so many open
     * alike that it would get none or far too many rows, the opening is extended by a turn.
     */
    SnapshotManifest writeAll(Path folder) {
        double share = snapshot.split().cutoff();
        if (share == 0) {
            return write(folder, Optional.empty());
        }
        HeldOutCutoff whole = new HeldOutCutoff(snapshot.byOpenings(0), trained);
        SnapshotManifest written = whole.withSomeHeldOut(whole.write(folder, Optional.empty()), folder);
        for (int replies = 1; !isBalanced(written) && whole.snapshot.split().hasGroups(); replies++) {
            whole = new HeldOutCutoff(replies > MAX_REPLIES ? snapshot : snapshot.byOpenings(replies), trained);
            written = whole.withSomeHeldOut(whole.snapshot.replace(written, folder, trained, Optional.empty()), folder);
        }
        return written;
    }

    private boolean isBalanced(SnapshotManifest written) {
        long heldOut = written.counts().getOrDefault(RowStatus.HELD_OUT, 0L);
        long all = heldOut + written.counts().getOrDefault(RowStatus.TRAIN, 0L);
        return heldOut > 0 && heldOut < all * Math.min(1, snapshot.split().cutoff() + MAX_EXCESS);
    }

    /** Writes the rows again if the fraction held out none by chance. */
    private SnapshotManifest withSomeHeldOut(SnapshotManifest first, Path folder) {
        OptionalDouble raised = ofEmptySplit(first);
        return raised.isEmpty()
                ? first
                : splitAt(raised.getAsDouble()).replace(first, folder, trained, Optional.empty());
    }

    /**
     * Writes the rows once. A count holds out that many prompts, or all if there are no more.
     *
     * @param before the earlier rows of a series; a count keeps their held-out prompts, and only replaces those that
     *     are gone
     */
    SnapshotManifest write(Path folder, Optional<EarlierRows> before) {
        long missing = snapshot.settings().heldOut() instanceof HeldOut.Count held
                ? held.count() - before.map(EarlierRows::countHeldOut).orElse(0L)
                : 0;
        Snapshot writer = missing > 0 ? splitAt(withHashes(hashes -> above(hashes, (int) missing))) : snapshot;
        return writer.writeData(folder, trained, before);
    }

    /**
     * Returns a higher cutoff if a fraction amounts to at least one prompt, but by chance selected none. It holds out
     * that fraction of the prompts, rounded up, and leaves at least one to train on.
     */
    private OptionalDouble ofEmptySplit(SnapshotManifest written) {
        double share = snapshot.split().cutoff();
        if (written.counts().containsKey(RowStatus.HELD_OUT)
                || written.counts().getOrDefault(RowStatus.TRAIN, 0L) * share < 1) {
            return OptionalDouble.empty();
        }
        return withHashes(shuffled -> {
            // Persisted because two jobs read the hashes, and each would validate the rows again. Spark
            // would keep all partitions of the shuffle, though a fraction that selected none has few rows.
            Dataset<Double> hashes = shuffled.coalesce(1).persist(StorageLevel.DISK_ONLY());
            try {
                long prompts = hashes.count();
                boolean needsOne =
                        snapshot.split().hasGroups() || snapshot.split().seen() != null;
                boolean areTooFew = needsOne ? prompts < 2 : prompts * share < 1;
                return areTooFew
                        ? OptionalDouble.empty()
                        : OptionalDouble.of(above(hashes, (int) Math.min(Math.ceil(prompts * share), prompts - 1.0)));
            } finally {
                hashes.unpersist();
            }
        });
    }

    private static double above(Dataset<Double> hashes, int count) {
        Row last = hashes.orderBy(HASH).limit(count).agg(max(HASH)).first();
        return last.isNullAt(0) ? 0 : Math.nextUp(last.getDouble(0));
    }

    /** Runs a query over the distinct hashes of the usable rows that no model has learned. */
    private <R> R withHashes(Function<Dataset<Double>, R> query) {
        snapshot.spark().setJobDescription("data");
        Supplier<R> job = () -> {
            Source source = snapshot.source(trained, false);
            RowValidator validator = snapshot.validator(source, trained, false, 1);
            MapPartitionsFunction<Row, Double> hashes = validator::shares;
            return query.apply(snapshot.sample()
                    .from(source.rows())
                    .mapPartitions(hashes, Encoders.DOUBLE())
                    .where(col(HASH).lt(1))
                    .distinct());
        };
        return ReadFailure.translating(
                snapshot.settings().path(), () -> SmallBatches.during(snapshot.session(), snapshot.settings(), job));
    }
}
