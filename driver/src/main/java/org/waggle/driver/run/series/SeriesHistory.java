package org.waggle.driver.run.series;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;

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
        return closed.stream().filter(outcome -> outcome.verdict().promotes()).reduce((earlier, later) -> later);
    }

    /** Returns a run's model as its checkpoint folder, which also holds any LoRA adapter; else the series' first. */
    ModelRecipe model(Recipe series, Optional<SeriesResult> run) {
        String name = series.phases().get(0).model();
        return run.<ModelRecipe>map(outcome -> series.trained()
                        .asTrained(
                                new Path(folder.root(), outcome.promoted(name).model()).toString()))
                .orElse(series.trained());
    }

    /** Returns the data folders of a run and of the runs directly before it that are not pruned, oldest first. */
    List<Path> dataUntil(int run) {
        List<Path> kept = new ArrayList<>();
        for (int number = run; number > 0 && storage.exists(folder.run(number).recipe()); number--) {
            kept.add(0, folder.run(number).data());
        }
        return kept;
    }
}
