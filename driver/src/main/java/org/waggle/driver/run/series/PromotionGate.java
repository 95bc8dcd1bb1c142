package org.waggle.driver.run.series;

import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.data.Records;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.evaluation.Evaluation;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.Models;
import org.waggle.executor.rollout.inference.ModelLoader;

/**
 * Compares a run's model with the promoted model, on the same problems and with the same sampling seeds.
 *
 * @param series the series' recipe, whose model is the baseline until one is promoted
 * @param recipe the run's recipe
 * @param history the earlier runs
 */
record PromotionGate(JavaSparkContext spark, Recipe series, Recipe recipe, SeriesHistory history) {
    private static final String EVAL = "eval/";

    /**
     * Scores both models, reusing the run's logged score if there is one. Training must have ended with a checkpoint.
     */
    SeriesResult of(int number) {
        RunFolder run = history.folder().run(number);
        int step = new CheckpointStore(storage(), run.checkpoints())
                .latestIntact(warning -> {})
                .orElseThrow(() -> new RunException(
                        FailureKind.INTERNAL, "Cannot evaluate %s: it has no checkpoint".formatted(run.root())))
                .resultStep();
        double score = measured(run, step).orElseGet(() -> score(recipe, model(run, step), run, step));
        double baseline = baseline(run, step);
        String metric = RecipeTexts.settings(recipe).metric();
        boolean isBetter = score >= baseline - RecipeTexts.settings(recipe).tolerance();
        SeriesStatus verdict = isBetter ? SeriesStatus.BETTER : SeriesStatus.NO_BETTER;
        String text = "%s: %s of %s after step %d is %.4f, that of %s is %.4f on the same problems%s"
                .formatted(
                        isBetter ? "better" : "no better",
                        metric,
                        SeriesFolder.name(number),
                        step,
                        score,
                        before(),
                        baseline,
                        isBetter ? qualification(score, baseline) : "");
        return new SeriesResult(verdict, number, step, metric, score, baseline, text);
    }

    /** Says that a model is promoted, and why if its score is not higher. */
    private static String qualification(double score, double baseline) {
        if (score > baseline) {
            return "; the model is promoted";
        }
        return score == baseline
                ? "; that is a tie, so the model is promoted without having improved"
                : "; that is lower, but within scheduled.tolerance";
    }

    private String before() {
        return history.promoted()
                .map(promoted -> "the promoted " + SeriesFolder.name(promoted.run()))
                .orElse("the initial model");
    }

    private OptionalDouble measured(RunFolder run, int step) {
        return Reports.lines(storage(), run).stream()
                .filter(line -> line.step() == step)
                .flatMapToDouble(
                        line -> line.number(EVAL + RecipeTexts.settings(recipe).metric()).stream())
                .findFirst();
    }

    private double baseline(RunFolder run, int step) {
        Optional<SeriesResult> promoted = history.promoted();
        if (promoted.isPresent()) {
            RunFolder best = history.folder().run(promoted.get().run());
            return score(recipe, model(best, promoted.get().step()), run, step);
        }
        Recipe initial = recipe.withSeedAndModel(recipe.seed(), series.trained());
        Recipe located = new StoredPaths(storage(), run).resolve(initial);
        return score(initial, Models.ofNodes(located, storage()).get(0), run, step);
    }

    private double score(Recipe own, Model model, RunFolder run, int step) {
        // The baseline is measured as the run has measured its own model, however much is cut off.
        Recipe lenient = Records.with(own, "validation", Records.with(own.validation(), "max-cut-reasoning", 1.0));
        Evaluation.Inputs inputs = Evaluation.Inputs.of(lenient, storage(), Optional.of(run.data()), Optional.of(run));
        Evaluation.Subject subject = new Evaluation.Subject(model, step, Optional.empty());
        Measurement found = Evaluation.run(spark, inputs, subject, Evaluation.progress(), StopSignal.never())
                .get(RecipeTexts.settings(recipe).metric());
        return found == null ? Double.NaN : found.mean();
    }

    private Model model(RunFolder run, int step) {
        return new ModelLoader(storage()).readFor(recipe, run.root().toString(), new ModelChoice(step, null));
    }

    private Storage storage() {
        return history.storage();
    }
}
