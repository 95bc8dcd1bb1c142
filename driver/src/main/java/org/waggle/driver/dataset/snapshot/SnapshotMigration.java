package org.waggle.driver.dataset.snapshot;

import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** How the snapshots of earlier releases differ. */
public final class SnapshotMigration {
    private SnapshotMigration() {}

    /** Returns a row as a snapshot of this version trains it: the first kept the chat template's last turn. */
    static Problem migrated(Problem problem, int version) {
        return version == 1 ? ReservedExtra.with(problem, ReservedExtra.AS_RENDERED, "true") : problem;
    }

    /**
     * Returns whether a snapshot's repeats were dropped, and counted as {@link RowStatus#DUPLICATE}, so that no new
     * snapshot of the same data would equal it.
     */
    public static boolean lacksRepeats(SnapshotManifest manifest) {
        return manifest.counts().containsKey(RowStatus.DUPLICATE);
    }
}
