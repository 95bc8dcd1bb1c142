package org.waggle.driver.run.evaluation;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.snapshot.UnseenRows;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.phase.Validation;
import org.waggle.driver.train.stage.CheckpointStage;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.driver.train.stage.heldout.ValidationStage;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.DecoderWeights;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.Modality;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * Describes how to compute a model's validation loss outside training.
 *
 * @param phase name of the phase whose objective and task are used
 * @param reference folder of the reference policy in a checkpoint; empty to use the recipe's initial model
 * @param data folder of the run's snapshot of the phase's own dataset; empty to read the data again
 */
public record ModelLoss(String phase, Optional<Path> reference, Optional<Path> data) {
    /** Returns the validation loss of the last phase whose loss can be computed with the model's heads, if any. */
    public static Optional<ModelLoss> of(Recipe recipe, Model model) {
        Modality heads = model.spec().modality();
        return validated(recipe)
                .filter(phase -> phase.objective().trainsWriter()
                        ? !heads.isClassifier()
                        : heads.values() >= phase.objective().values())
                .reduce((earlier, later) -> later)
                .map(phase -> new ModelLoss(phase.name(), Optional.empty(), Optional.empty()));
    }

    /**
     * Returns the validation loss of the phase that saved a checkpoint; empty if that phase has no such loss.
     *
     * @param model a model's folder in a checkpoint of the run
     */
    public static Optional<ModelLoss> of(Recipe recipe, Storage storage, RunFolder run, Path model) {
        CheckpointStore store = new CheckpointStore(storage, run.checkpoints());
        return store.list().stream()
                .filter(saved -> store.folder(saved.step()).equals(model.getParent()))
                .map(Manifest::phase)
                .filter(name -> validated(recipe).anyMatch(phase -> phase.name().equals(name)))
                .findFirst()
                .map(name -> new ModelLoss(
                        name,
                        Optional.empty(),
                        Optional.of(run.dataOfPhase(name)).filter(folder -> Datasets.areAt(storage, folder))))
                .map(loss -> loss.withReferenceOf(storage, model));
    }

    /** Returns a copy that uses the reference policy stored beside a model's folder in a checkpoint, if any. */
    public ModelLoss withReferenceOf(Storage storage, Path model) {
        return new ModelLoss(
                phase, Optional.of(CheckpointStage.referenceOf(model)).filter(storage::exists), data);
    }

    /** Returns a copy that ignores the run's data snapshot, for a recipe whose data differ from the run's. */
    public ModelLoss withoutSnapshot() {
        return new ModelLoss(phase, reference, Optional.empty());
    }

    private static Stream<PhaseRecipe> validated(Recipe recipe) {
        return recipe.phases().stream()
                .filter(phase -> !phase.validationMetrics(recipe).isEmpty());
    }

    /** Returns the validation metrics that would be logged at the end of the phase; empty if no row is held out. */
    SortedMap<String, Measurement> measure(
            Session session,
            Policies policies,
            Supplier<List<Model>> initial,
            Optional<UnseenRows.Choice> rows,
            Path scratch) {
        RunContext context = session.context();
        context.describe("evaluate loss");
        return context.recipe().phases().stream()
                .filter(each -> each.name().equals(phase))
                .findFirst()
                .flatMap(own -> Validation.of(
                        context,
                        context.recipe(),
                        own,
                        () -> ownData(context, own, rows, scratch),
                        Evaluation.progress()))
                .map(validation -> validation
                        .atEnd(stage(session, validation.phase(), policies, initial))
                        .get(0))
                .orElseGet(TreeMap::new);
    }

    private Path ownData(RunContext context, PhaseRecipe own, Optional<UnseenRows.Choice> rows, Path scratch) {
        if (data.isPresent()) {
            return new DriverFiles(context.spark()).readable(data.get());
        }
        RequiredColumns required = RequiredColumns.of(context.recipe(), own);
        rows.ifPresent(choice -> Datasets.snapshot(
                        context.spark(), own.task(), context.specs().get(0), required)
                .ifPresent(snapshot -> Datasets.unseen(snapshot, scratch, choice, Evaluation.progress())));
        return scratch;
    }

    private ValidationStage stage(Session session, PhaseRecipe own, Policies policies, Supplier<List<Model>> initial) {
        Model model = session.models().get(0);
        boolean usesBase =
                own.reference() instanceof ReferenceRecipe.Base && model.spec().adapter() instanceof AdapterRecipe.Lora;
        if (usesBase || own.reference() instanceof ReferenceRecipe.Model || !own.usesReference()) {
            return new ValidationStage(session.context(), policies, own.reference());
        }
        return new ValidationStage(
                session.context(),
                policies,
                reference
                        .map(folder -> List.of(saved(model, session.storage(), folder)))
                        .orElseGet(initial));
    }

    /** Loads a saved reference policy. Only trained weights are saved, so with LoRA it uses the policy's base model. */
    private static Model saved(Model policy, Storage storage, Path folder) {
        InitialWeights weights =
                StoredWeights.of(new SerializableStorage(storage.configuration()), folder, policy.spec());
        return new Model(
                policy.spec(),
                weights,
                policy.spec().adapter() instanceof AdapterRecipe.Lora
                        ? policy.base()
                        : new DecoderWeights(weights, policy.base()),
                List.of());
    }
}
