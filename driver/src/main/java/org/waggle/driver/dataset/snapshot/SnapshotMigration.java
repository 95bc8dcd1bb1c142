package org.waggle.driver.dataset.snapshot;

import org.waggle.driver.dataset.validation.RowStatus;

/** Earlier releases dropped repeated rows, and counted them as {@link RowStatus#DUPLICATE}. */
public final class SnapshotMigration {
    private SnapshotMigration() {}

    /** Returns whether a snapshot's repeats were dropped, so that no new snapshot of the same data would equal it. */
    public static boolean lacksRepeats(SnapshotManifest manifest) {
        return manifest.counts().containsKey(RowStatus.DUPLICATE);
    }
}
