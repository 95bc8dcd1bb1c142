package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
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
        Path target = new Path(folder, prefix(name));
        own.storage().makeFolder(target);
        List<Part> parts =
                new BucketSummaries(own.written(own.validatedRows(origin, true, buckets), buckets, target)).parts();
        if (parts.isEmpty()) {
            throw RunException.input(
                    "Cannot evaluate on the held-out set %s: it has no usable rows (it needs the columns of the"
                            + " training data, and rows within the length limits)",
                    name);
        }
        return parts.stream()
                .map(part -> new Part(prefix(name) + part.file(), part.split(), part.rows(), part.bytes()))
                .toList();
    }
}
