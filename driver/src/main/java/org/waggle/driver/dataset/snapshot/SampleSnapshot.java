package org.waggle.driver.dataset.snapshot;

import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.validation.RowStatus;

/**
 * Snapshots a {@link RowSample} of a large dataset.
 *
 * @param whole the writer of all rows
 */
public record SampleSnapshot(Snapshot whole) {
    /**
     * Writes a sample into a new folder. Writes all rows instead if the dataset is small, or if the sample lacks
     * something that a run may need and that other rows may have.
     *
     * @param log is told that only a sample is read, before an error about one of its rows
     * @return {@link RowSample#ALL} if the folder has all rows
     */
    public RowSample write(Path folder, Log log) {
        DataOrigin origin = whole.origins().all(whole.settings());
        whole.requireTrainable();
        RowSample sample = ReadFailure.translating(
                whole.settings().path(), () -> RowSample.of(origin, () -> whole.source(origin, false)));
        if (sample.isAll()) {
            return allRows(folder);
        }
        log.note(("data %s has %,d rows, so check reads a random sample of about %,d. Its counts and warnings describe"
                        + " that sample; train validates every row, and so does check --all-rows")
                .formatted(whole.settings().path(), sample.total(), RowSample.ROWS));
        Snapshot sampled = whole.of(sample);
        SnapshotManifest manifest = sampled.writeData(folder, origin, Optional.empty());
        manifest.write(whole.storage(), folder);
        String lacking = lacking(sampled, manifest, folder);
        if (lacking.isEmpty()) {
            return sample;
        }
        log.note("the sample has no %s, so check reads every row after all".formatted(lacking));
        return allRows(folder);
    }

    private RowSample allRows(Path folder) {
        whole.storage().delete(folder);
        unseen().writeToTrain(whole, folder);
        return RowSample.ALL;
    }

    private UnseenRows unseen() {
        return new UnseenRows(whole.required().consumers().starts());
    }

    private String lacking(Snapshot sampled, SnapshotManifest manifest, Path folder) {
        if (!manifest.hasTrainingExamples()) {
            return "usable training row";
        }
        if (sampled.split().cutoff() > 0 && !manifest.counts().containsKey(RowStatus.HELD_OUT)) {
            return "held-out row";
        }
        if (unseen().rejectsHeldOut(sampled, folder)) {
            return "held-out row that is new to the initial model";
        }
        return sampled.unseenColumns(manifest).stream()
                .map("value for task.columns."::concat)
                .findFirst()
                .orElse("");
    }
}
