package org.waggle.driver.dataset.snapshot;

import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** How the snapshots of earlier releases differ. */
public final class SnapshotMigration {
    private SnapshotMigration() {}

    /** Returns a row as a snapshot of this version trains it: the first kept the chat template's last turn. */
    static Problem migrated(Problem problem, int version) {
        return version == 1 ? ReservedExtra.with(problem, ReservedExtra.AS_RENDERED, "true") : problem;
    }

    /**
     * Returns whether the data must have changed if a fresh snapshot has other problems than a stored one. Earlier
     * rules dropped and rewrote other rows, so then only the number of rows in the same files or tables tells.
     */
    public static boolean showChange(SnapshotManifest stored, SnapshotManifest fresh) {
        return stored.version() == fresh.version()
                || (files(stored).equals(files(fresh)) && rows(stored) != rows(fresh));
    }

    private static List<String> files(SnapshotManifest manifest) {
        return manifest.sources().stream()
                .map(file -> new Path(file.path()).getName())
                .sorted()
                .toList();
    }

    private static long rows(SnapshotManifest manifest) {
        return manifest.counts().values().stream().mapToLong(Long::longValue).sum();
    }
}
