package org.waggle.driver.run.series;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.RunStart;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.common.recipe.StartRecipe;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.incremental.DataIncrement;
import org.waggle.driver.dataset.incremental.NewRows;
import org.waggle.driver.dataset.incremental.RowKeys;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.snapshot.SeriesMigration;
import org.waggle.driver.dataset.snapshot.Snapshot;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.RunSetup;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Prepares the next run of a series, which trains an earlier run's model on the rows that that run had not seen.
 *
 * @param recipe the series' recipe
 * @param texts serializes recipes
 * @param history the earlier runs
 * @param log receives the progress of long preparation
 */
record NextRun(JavaSparkContext spark, Recipe recipe, RecipeTexts texts, SeriesHistory history, Log log) {
    /**
     * Returns all of the series' data.
     *
     * @throws RunException if the task has none
     */
    DataOrigin data() {
        return new DataOrigins(session(), history.storage()).all(task());
    }

    /**
     * Creates the run's folder if there is enough new data.
     *
     * @return a "nothing to do" outcome, or empty if the folder was created
     */
    Optional<SeriesResult> begin(DataOrigin all, Instant now) {
        Path scratch = new Path(history.folder().root(), "counting");
        try {
            NewRows.Found found = ScanProgress.shown(spark, "finding new rows", log, () -> find(all, now, scratch));
            return found.increment().isPresent()
                    ? begin(found.increment().get())
                    : Optional.of(nothing("no row was added since %s%s"
                            .formatted(
                                    since(),
                                    found.waits()
                                            ? ", apart from data that wait for a later run (scheduled.new-data)"
                                            : "")));
        } finally {
            history.storage().delete(scratch);
        }
    }

    private NewRows.Found find(DataOrigin all, Instant now, Path scratch) {
        RequiredColumns required = RequiredColumns.of(recipe);
        RowKeys keys = new RowKeys(task(), required.consumers().selection(task()) != Source.Selection.WITH_ROLE);
        NewRows rows = new NewRows(session(), settings(), keys, scratch, (run, data) -> {
            ModelSpec model =
                    Models.ofNodes(recipe(start()), history.storage()).get(0).spec();
            List<Path> kept = history.dataUntil(run.number());
            return new SeriesMigration(
                            new Snapshot(spark, task(), model, required), keys, kept, kept.size() < run.number())
                    .seen(data);
        });
        return rows.in(all, history.last().map(this::run), start().map(this::run), now, recipe.seed() + history.next());
    }

    private NewRows.Run run(SeriesResult outcome) {
        return new NewRows.Run(
                outcome.run(), history.folder().run(outcome.run()).data());
    }

    private RowTask task() {
        if (recipe.task() instanceof RowTask task) {
            return task;
        }
        throw RunException.input(
                "Invalid task: it reads no data (must be of type dataset or table: a series trains on the rows that it has not seen)");
    }

    private static SparkSession session() {
        return SparkSession.builder().getOrCreate();
    }

    private Optional<SeriesResult> begin(DataIncrement added) {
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
        return SeriesResult.nothing(history.last(), RecipeTexts.metric(recipe), why);
    }

    /** Returns the run whose model the next run starts from. */
    private Optional<SeriesResult> start() {
        return settings().start() == StartRecipe.NEWEST ? history.last() : history.promoted();
    }

    /** Returns the next run's recipe, with a seed of its own. */
    private Recipe recipe(Optional<SeriesResult> start) {
        return recipe.withSeedAndModel(recipe.seed() + history.next() - 1, history.model(recipe, start));
    }
}
