package org.waggle.executor.model.export;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.SavedInputs;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * The model that training started from. A full checkpoint is always float32, so the original dtypes can only be found
 * through its run's recipe.
 */
record OriginalModel(Model model) {
    /**
     * Follows an adapter to its base, and a checkpoint to the model in its run's recipe, through any number of runs.
     *
     * @throws RunException if one of those cannot be read
     */
    static OriginalModel of(Storage storage, Model trained) {
        Model model = trained;
        Set<String> seen = new HashSet<>();
        for (Optional<String> source = source(storage, model);
                source.filter(seen::add).isPresent();
                source = source(storage, model)) {
            model = open(storage, source.orElseThrow());
        }
        return new OriginalModel(model);
    }

    /** Returns the dtypes of a weight file, given its path in an export. */
    TensorDtypes dtypes(String file) {
        return Optional.ofNullable(model.spec().modality().frozen().get(file))
                .map(frozen -> TensorDtypes.of(frozen.parameters(), frozen.weights()))
                .orElseGet(() -> TensorDtypes.of(model.spec().shape().layout().parameters(), model.base()));
    }

    private static Optional<String> source(Storage storage, Model model) {
        if (!(model.base() instanceof StoredWeights stored)) {
            return Optional.empty();
        }
        Path up = new Path("../".repeat(new Path(model.spec().weightsFile()).depth()));
        Path folder = new Path(new Path(stored.file()), up);
        return new ModelFolder(storage, folder)
                .run()
                .flatMap(run -> StoredPrompts.sourceOfRun(
                        Storage.shown(run.recipe()), run.readPublicRecipe(storage), folder.getName()))
                .map(path -> SavedInputs.near(storage, folder, path)
                        .map(Path::toString)
                        .orElse(path));
    }

    private static Model open(Storage storage, String source) {
        try {
            return ModelSource.resolve(storage, source).folder().model("base", new PromptRecipe.Plain());
        } catch (RunException e) {
            throw new RunException(
                    e.kind(),
                    "Cannot find the base model's dtype (name one instead, such as bfloat16). " + e.getMessage(),
                    e);
        }
    }
}
