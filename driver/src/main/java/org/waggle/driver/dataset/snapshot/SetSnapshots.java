package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Part;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.executor.prompt.task.HeldOut;

/**
 * Writes each named held-out set into a folder of its own within a snapshot. The snapshot has read them together
 * before, to validate them and to drop the training rows that they overlap.
 */
record SetSnapshots(Snapshot snapshot, Path folder) {
    /** Returns what the names of a set's files start with. */
    static String prefix(String set) {
        return "set-" + set + "/";
    }

    /** Returns the set that a snapshot's file belongs to, if any. */
    static Optional<String> setOf(Part part) {
        return Optional.of(part.file())
                .filter(file -> file.startsWith("set-"))
                .map(file -> file.substring("set-".length(), file.lastIndexOf('/')));
    }

    /**
     * Returns a snapshot's files, with those of each set in place of the joint held-out files.
     *
     * @throws RunException if a set has no usable row
     */
    List<Part> replacingHeldOut(List<Part> parts) {
        if (!(snapshot.settings().heldOut() instanceof HeldOut.Named named)) {
            return parts;
        }
        List<Part> all = new ArrayList<>();
        for (Part part : parts) {
            if (part.split() == Split.TRAIN) {
                all.add(part);
            } else {
                snapshot.storage().delete(new Path(folder, part.file()));
            }
        }
        named.sets().forEach((name, set) -> all.addAll(write(name, set)));
        return all;
    }

    private List<Part> write(String name, HeldOut set) {
        // Another writer, so that the snapshot's own does not count these rows twice.
        Snapshot own = snapshot.of(snapshot.sample());
        DataOrigin origin = own.origins().heldOut(own.settings(), set).orElseThrow();
        int buckets = own.buckets(List.of(origin));
        List<Part> parts = written(name, own.validatedRows(origin, true, buckets), buckets);
        if (parts.isEmpty()) {
            throw RunException.input(
                    "Cannot evaluate on the held-out set %s: it has no usable rows (it needs the columns of the"
                            + " training data, and rows within the length limits)",
                    name);
        }
        return parts;
    }

    /** Writes validated rows as the files of a set. */
    List<Part> written(String name, Dataset<Row> rows, int buckets) {
        Path target = new Path(folder, prefix(name));
        snapshot.storage().makeFolder(target);
        return new BucketSummaries(snapshot.written(rows, buckets, target))
                .parts().stream()
                        .map(part -> new Part(prefix(name) + part.file(), part.split(), part.rows(), part.bytes()))
                        .toList();
    }
}
