package org.waggle.driver.dataset.snapshot;

import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.incremental.DataIncrement;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.validation.RowStatus;

/** Writes the snapshot for one run of a series: its new rows, and the {@link EarlierRows}. */
public record SeriesSnapshot(Snapshot snapshot, DataIncrement increment) {
    /** Replaces a folder's content, with the manifest last, and returns the number of new rows to train on. */
    public long write(Path folder) {
        Storage storage = snapshot.storage();
        storage.delete(folder);
        storage.makeFolder(folder);
        increment.write(storage, folder);
        snapshot.requireTrainable();
        Optional<EarlierRows> before = increment.before().map(rows -> EarlierRows.storedIn(folder, snapshot, rows));
        DataOrigin added =
                before.map(rows -> rows.withoutHeldOut(increment.added())).orElse(increment.added());
        SnapshotManifest manifest = new HeldOutCutoff(snapshot, added).write(folder, before);
        before.flatMap(EarlierRows::heldOut).ifPresent(ids -> AgeSets.write(snapshot, folder, manifest, ids));
        manifest.write(storage, folder);
        if (before.isEmpty()) {
            // New data may lack a column that earlier files have, so only the first run is checked.
            snapshot.checked(manifest, added);
        }
        return manifest.counts().getOrDefault(RowStatus.TRAIN, 0L)
                - before.map(EarlierRows::countReplayed).orElse(0L);
    }
}
