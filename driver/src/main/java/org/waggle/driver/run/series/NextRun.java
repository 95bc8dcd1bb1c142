package org.waggle.driver.run.series;

import java.time.Instant;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.RunStart;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.common.recipe.StartRecipe;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.incremental.DataIncrement;
import org.waggle.driver.dataset.incremental.Watermark;
import org.waggle.driver.run.RunSetup;

/**
 * Prepares the next run of a series, which trains an earlier run's model on the data that arrived since that run.
 *
 * @param recipe the series' recipe
 * @param texts serializes recipes
 * @param history the earlier runs
 * @param log receives the progress of long preparation
 */
record NextRun(JavaSparkContext spark, Recipe recipe, RecipeTexts texts, SeriesHistory history, Log log) {
    /** Returns the next run's data: none if nothing has arrived since the last run, else all since its starting run. */
    DataIncrement arrivals(Instant now) {
        DataIncrement added = arrivals(history.last(), now);
        return added.isEmpty() || start().equals(history.last()) ? added : arrivals(start(), now);
    }

    /**
     * Creates the run's folder if there is enough new data.
     *
     * @return a "nothing to do" outcome, or empty if the folder was created
     */
    Optional<SeriesResult> begin(DataIncrement added) {
        if (added.isEmpty()) {
            String skipped = added.skipped().text();
            return Optional.of(nothing("no %s was added since %s%s"
                    .formatted(
                            settings().newData() instanceof NewDataRecipe.Column ? "row" : "file",
                            since(),
                            skipped.isEmpty() ? "" : ", apart from skipped data (" + skipped + ")")));
        }
        Optional<SeriesResult> start = start();
        RunFolder folder = history.folder().run(history.next());
        // The series owns this folder, so data in it are left from a start, even if that was not marked.
        new RunStart(history.storage(), folder).mark();
        Optional<RunSetup.Created> begun = new RunSetup(
                        spark, recipe(start), texts.writer(), Recipe::engine, texts.replies(), log)
                .of(folder.root(), added, settings().minProblems());
        begun.ifPresent(
                run -> RecipeSecrets.store(history.storage(), run.folder().rawRecipe(), texts.given()));
        return begun.isPresent()
                ? Optional.empty()
                : Optional.of(nothing("the new data has fewer than %d problems to train on (scheduled.min-problems)"
                        .formatted(settings().minProblems())));
    }

    private ScheduledRecipe.Series settings() {
        return RecipeTexts.settings(recipe);
    }

    private String since() {
        return history.last().map(last -> SeriesFolder.name(last.run())).orElse("the beginning");
    }

    private SeriesResult nothing(String why) {
        return SeriesResult.nothing(history.last(), settings().metric(), why);
    }

    /** Returns the run whose model the next run starts from. */
    private Optional<SeriesResult> start() {
        return settings().start() == StartRecipe.NEWEST ? history.last() : history.promoted();
    }

    private DataIncrement arrivals(Optional<SeriesResult> since, Instant now) {
        Optional<Watermark> watermark = since.map(history::watermark);
        Optional<Path> heldOut =
                since.map(outcome -> history.folder().run(outcome.run()).data());
        return DataIncrement.since(history.storage(), recipe, settings().newData(), watermark, heldOut, now);
    }

    /**
     * Returns the next run's recipe, with a seed of its own. If {@code start} is present, the model is that run's
     * checkpoint folder, which also holds any LoRA adapter.
     */
    private Recipe recipe(Optional<SeriesResult> start) {
        String name = recipe.phases().get(0).model();
        ModelRecipe model = start.<ModelRecipe>map(outcome -> recipe.trained()
                        .asTrained(new Path(
                                        history.folder().root(),
                                        outcome.promoted(name).model())
                                .toString()))
                .orElse(recipe.trained());
        return recipe.withSeedAndModel(recipe.seed() + history.next() - 1, model);
    }
}
