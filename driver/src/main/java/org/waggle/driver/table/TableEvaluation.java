package org.waggle.driver.table;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.snapshot.UnseenRows;
import org.waggle.driver.run.evaluation.Evaluation;
import org.waggle.driver.run.evaluation.ModelLoss;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.rollout.StepMetrics;
import org.waggle.executor.host.hub.CacheUse;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.rollout.inference.ModelLoader;

/**
 * Evaluates a model as a training would, without training or writing a run, in a Spark session that the caller owns.
 *
 * @param training gives the held-out rows, the objective, the rewards and the evaluators
 * @param model a run, or the folder of a model; null for the model that the training would start from
 */
public record TableEvaluation(
        TableTraining training, @Nullable String model) {
    /**
     * Returns the means of the validation loss, its metrics and the evaluators', named without {@code eval/}.
     *
     * @throws org.waggle.common.failure.RunException if the recipe cannot be run on its task
     */
    public SortedMap<String, Double> in(SparkSession session, StopSignal stop) {
        JavaSparkContext spark = JavaSparkContext.fromSparkContext(session.sparkContext());
        return SparkSessions.within(
                session,
                () -> CacheUse.holding(() -> {
                    Recipe recipe = TableTraining.recipes(spark, warning -> {}, Evaluation.progress())
                            .read("evaluation", training.recipe(), training.overrides());
                    Evaluation.Subject subject = subject(recipe, HadoopSettings.storage(spark));
                    SortedMap<String, Double> means = new TreeMap<>();
                    Evaluation.run(spark, Evaluation.Inputs.of(recipe), subject, Evaluation.progress(), stop)
                            .forEach((name, measurement) -> means.put(name, measurement.mean()));
                    return means;
                }));
    }

    /** Returns the tokens that the model's run has trained on, which TRL logs with each evaluation; 0 without a run. */
    public double trainedTokens(SparkSession spark) {
        RunFolders runs = new RunFolders(HadoopSettings.storage(spark));
        return model == null || !runs.isRun(model)
                ? 0
                : StepMetrics.tokensSoFar(Reports.lines(runs.storage(), runs.open(model)), new WeightedSums());
    }

    private Evaluation.Subject subject(Recipe recipe, Storage storage) {
        if (model == null) {
            Model initial = Models.ofNodes(recipe, storage).get(0);
            return new Evaluation.Subject(initial, 0, ModelLoss.of(recipe, initial));
        }
        Model trained = new ModelLoader(storage).readFor(recipe, model, ModelChoice.NEWEST);
        trained.hints().forEach(InferenceHints::print);
        Path folder =
                new RunFolders(storage).modelFolder(model, ModelChoice.NEWEST).folder();
        return new Evaluation.Subject(
                trained,
                0,
                ModelLoss.of(recipe, trained).map(loss -> loss.withReferenceOf(storage, folder)),
                Optional.of(new UnseenRows(List.of(model))::writeAsRecipe));
    }
}
