package org.waggle.driver.run.series;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.data.Records;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NamedSets;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.recipe.ValidationRecipe;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.incremental.Arrivals;
import org.waggle.driver.dataset.snapshot.AgeSets;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.driver.observe.paired.HeldOutRow;
import org.waggle.driver.run.evaluation.Evaluation;
import org.waggle.driver.run.evaluation.ModelLoss;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.Models;
import org.waggle.executor.prompt.task.HeldOutSets;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.ModelLoader;

/**
 * Compares a run's model with the promoted model, on the same problems and with the same sampling seeds.
 *
 * @param series the series' recipe, whose model is the baseline until one is promoted
 * @param recipe the run's recipe
 * @param history the earlier runs
 */
record PromotionGate(JavaSparkContext spark, Recipe series, Recipe recipe, SeriesHistory history) {
    /**
     * Measures both models, and stores the drift of one that is promoted. Training must have ended with a checkpoint.
     */
    SeriesResult of(int number) {
        RunFolder run = history.folder().run(number);
        int step = new CheckpointStore(storage(), run.checkpoints())
                .latestIntact(warning -> {})
                .orElseThrow(() -> new RunException(
                        FailureKind.INTERNAL, "Cannot evaluate %s: it has no checkpoint".formatted(run.root())))
                .resultStep();
        Optional<SeriesResult> promoted = history.promoted();
        Evidence evidence = new Evidence(
                scores(run, step),
                promoted.map(best -> Drift.of(storage(), history.folder().run(best.run())))
                        .orElse(Drift.NONE),
                RecipeTexts.settings(recipe).tolerance());
        // All rows are new to the first model.
        if (evidence.status().promotes() && promoted.isPresent()) {
            evidence.driftAfter().write(storage(), run);
        }
        Arrivals rows = Arrivals.of(storage(), run.data()).orElse(new Arrivals(0, 0, "", false));
        String rival = promoted.map(best -> SeriesFolder.name(best.run())).orElse("the initial model");
        return SeriesResult.of(
                number, step, rows, evidence, new OutcomeText(number, step, rows, evidence, rival).text());
    }

    private List<Scores> scores(RunFolder run, int step) {
        Model model = model(run, step);
        Optional<ModelLoss> loss = ModelLoss.of(recipe, model)
                .map(own -> new ModelLoss(
                        own.phase(),
                        Optional.empty(),
                        Optional.of(run.dataOfPhase(own.phase())).filter(data -> Datasets.areAt(storage(), data))));
        // The baseline is also the reference policy of both losses, although the run may have continued another model.
        Recipe common = comparing(recipe.withSeedAndModel(recipe.seed(), history.model(series, history.promoted())));
        Model baseline = history.promoted()
                .map(best -> model(history.folder().run(best.run()), best.step()))
                .orElseGet(() -> Models.ofNodes(new StoredPaths(storage(), run).resolve(common), storage())
                        .get(0));
        Map<String, Measurement> after = measured(common, new Evaluation.Subject(model, step, loss), run);
        Map<String, Measurement> before = measured(common, new Evaluation.Subject(baseline, step, loss), run);
        List<String> metrics = new ArrayList<>(List.of(RecipeTexts.metric(recipe)));
        if (loss.isPresent() && !metrics.contains(Scores.LOSS)) {
            metrics.add(Scores.LOSS);
        }
        Task task = task(run);
        return metrics.stream()
                .map(metric -> new Scores(metric, ofModel(before, metric, task), ofModel(after, metric, task)))
                .toList();
    }

    /** Both models are measured however much is cut off, and batches of one give the loss of each row. */
    private static Recipe comparing(Recipe own) {
        ValidationRecipe validation = Records.with(own.validation(), "max-cut-reasoning", 1.0);
        validation = Records.with(validation, "final-examples", validation.examples());
        // The loss of unpaired feedback measures each row against the others of its batch.
        if (own.phases().stream().noneMatch(phase -> phase.signals().contains(TrainingSignal.FEEDBACK))) {
            validation = Records.with(validation, "batch-size", 1);
        }
        return Records.with(own, "validation", validation);
    }

    private Map<String, Measurement> measured(Recipe own, Evaluation.Subject subject, RunFolder run) {
        Evaluation.Inputs inputs = Evaluation.Inputs.of(own, storage(), Optional.of(run.data()), Optional.of(run))
                .through(task -> AgeSets.of((SnapshotTask) task));
        return Evaluation.run(spark, inputs, subject, Evaluation.progress(), StopSignal.never());
    }

    private Task task(RunFolder run) {
        return AgeSets.of(new SnapshotTask(
                (RowTask) recipe.task(),
                new SerializableStorage(storage().configuration()),
                run.data().toString(),
                SnapshotManifest.read(storage(), run.data()).orElseThrow()));
    }

    /** Collects a metric's rows from each set that it was measured on. */
    private static Scores.OfModel ofModel(Map<String, Measurement> measured, String metric, Task task) {
        Measurement overall = measured.getOrDefault(metric, new Measurement(Double.NaN, 0));
        SortedMap<HeldOutRow, Double> rows = rows(overall, "", task);
        String evaluator = metric.substring(0, metric.indexOf('/') + 1);
        Pattern ofSet = Pattern.compile(Pattern.quote(evaluator + NamedSets.PREFIX) + "([^/]+)/"
                + Pattern.quote(metric.substring(evaluator.length())));
        Map<String, Task> sets = HeldOutSets.of(task);
        measured.forEach((name, own) -> {
            Matcher set = ofSet.matcher(name);
            if (set.matches()) {
                rows.putAll(rows(own, set.group(1), sets.getOrDefault(set.group(1), task)));
            }
        });
        return new Scores.OfModel(overall.mean(), rows);
    }

    /**
     * Returns each content once, since its copies are no further evidence. A phase may measure more rows than the run's
     * task holds out: its own, or the halves of pairs.
     */
    private static SortedMap<HeldOutRow, Double> rows(Measurement measured, String set, Task task) {
        SortedMap<HeldOutRow, Double> rows = new TreeMap<>();
        Set<String> ids = new HashSet<>();
        measured.rows().forEach((index, value) -> {
            String id = index < task.size(Split.HELD_OUT)
                    ? ValidatedRows.content(task.problem(new Seed(0), Split.HELD_OUT, index))
                            .name()
                    : set + index;
            if (ids.add(id)) {
                rows.put(new HeldOutRow(set, index.intValue(), id), value);
            }
        });
        return rows;
    }

    private Model model(RunFolder run, int step) {
        return new ModelLoader(storage()).readFor(recipe, run.root().toString(), new ModelChoice(step, null));
    }

    private Storage storage() {
        return history.storage();
    }
}
