package org.waggle.driver.run.series;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.incremental.Watermark;

/**
 * The history of a series, read from its run folders.
 *
 * @param closed outcomes of the finished runs, oldest first
 * @param open the unfinished run, whose folder holds a recipe but no outcome
 */
record SeriesHistory(Storage storage, SeriesFolder folder, List<SeriesResult> closed, OptionalInt open) {
    static SeriesHistory of(Storage storage, SeriesFolder folder) {
        List<SeriesResult> closed = new ArrayList<>();
        OptionalInt open = OptionalInt.empty();
        for (int run : folder.runs(storage)) {
            Optional<SeriesResult> outcome = SeriesResult.read(storage, folder.outcome(run));
            if (outcome.isPresent()) {
                closed.add(outcome.get());
            } else if (storage.exists(folder.run(run).recipe())) {
                open = OptionalInt.of(run);
            }
        }
        return new SeriesHistory(storage, folder, List.copyOf(closed), open);
    }

    /** Number of the next run. */
    int next() {
        return last().map(SeriesResult::run).orElse(0) + 1;
    }

    /** Returns the outcome of the most recently finished run. */
    Optional<SeriesResult> last() {
        return closed.isEmpty() ? Optional.empty() : Optional.of(closed.get(closed.size() - 1));
    }

    /** The run that was promoted last. */
    Optional<SeriesResult> promoted() {
        return closed.stream()
                .filter(outcome -> outcome.verdict() == SeriesStatus.BETTER)
                .reduce((earlier, later) -> later);
    }

    /**
     * Reads the watermark from a run's checkpoint, which marks the data consumed so far.
     *
     * @throws RunException if the checkpoint has none
     */
    Watermark watermark(SeriesResult outcome) {
        RunFolder run = folder.run(outcome.run());
        Manifest manifest = new CheckpointStore(storage, run.checkpoints()).at(outcome.step());
        if (!manifest.state().has(Watermark.KEY)) {
            throw RunException.input(
                    "Cannot continue after %s: its checkpoint has no watermark (it was not created by a"
                            + " series; remove the folder)",
                    Storage.shown(run.root()));
        }
        return Watermark.parse(manifest.state().path(Watermark.KEY), Storage.shown(run.root()));
    }
}
