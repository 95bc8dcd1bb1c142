package org.waggle.driver.run;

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
import org.waggle.driver.files.DriverFiles;
import org.waggle.driver.phase.Validation;
import org.waggle.driver.stage.CheckpointStage;
import org.waggle.driver.stage.Measurement;
import org.waggle.driver.stage.RunContext;
import org.waggle.driver.stage.ValidationStage;
import org.waggle.driver.state.Policies;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.StoredWeights;
import org.waggle.executor.policy.InitialWeights;
import org.waggle.executor.policy.Modality;

/**
 * The validation loss of a model outside training.
 *
 * @param phase names the phase whose objective and task are used
 * @param reference the reference policy that a checkpoint holds; without one, the recipe's initial model
 * @param data where a run keeps the snapshot of the phase's own task
 */
public record ModelLoss(String phase, Optional<Path> reference, Optional<Path> data) {
    /** Returns the loss of the last phase that has one and can be computed from the model's heads. */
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
     * Returns the loss of the phase that saved a checkpoint, if it has one.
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

    /** Returns this loss against the reference policy that a checkpoint keeps beside a model's folder, if any. */
    public ModelLoss withReferenceOf(Storage storage, Path model) {
        return new ModelLoss(
                phase, Optional.of(CheckpointStage.referenceOf(model)).filter(storage::exists), data);
    }

    /** Returns this loss on rows that are read anew, for a recipe that names other data than the run did. */
    public ModelLoss withoutSnapshot() {
        return new ModelLoss(phase, reference, Optional.empty());
    }

    private static Stream<PhaseRecipe> validated(Recipe recipe) {
        return recipe.phases().stream()
                .filter(phase -> !phase.validationMetrics(recipe).isEmpty());
    }

    /** Returns what the end of the phase would log; empty if no row is held out. */
    SortedMap<String, Measurement> measure(
            Session session, Policies policies, Supplier<List<Model>> initial, Path scratch) {
        RunContext context = session.context();
        context.describe("evaluate loss");
        return context.recipe().phases().stream()
                .filter(each -> each.name().equals(phase))
                .findFirst()
                .flatMap(own -> Validation.of(
                        context,
                        own,
                        () -> data.map(new DriverFiles(context.spark())::readable)
                                .orElse(scratch)))
                .map(validation -> validation
                        .atEnd(stage(session, validation.phase(), policies, initial))
                        .get(0))
                .orElseGet(TreeMap::new);
    }

    private ValidationStage stage(Session session, PhaseRecipe own, Policies policies, Supplier<List<Model>> initial) {
        Model model = session.models().get(0);
        boolean usesBase =
                own.reference() instanceof ReferenceRecipe.Base && model.spec().adapter() instanceof AdapterRecipe.Lora;
        if (usesBase || !own.usesReference()) {
            return new ValidationStage(session.context(), policies, own.reference());
        }
        return new ValidationStage(
                session.context(),
                policies,
                reference
                        .map(folder -> List.of(saved(model, session.storage(), folder)))
                        .orElseGet(initial));
    }

    /** A saved reference has only the trained weights, so an adapter's keeps the policy's base. */
    private static Model saved(Model policy, Storage storage, Path folder) {
        InitialWeights weights =
                StoredWeights.of(new SerializableStorage(storage.configuration()), folder, policy.spec());
        return new Model(
                policy.spec(),
                weights,
                policy.spec().adapter() instanceof AdapterRecipe.Lora ? policy.base() : weights,
                List.of());
    }
}
