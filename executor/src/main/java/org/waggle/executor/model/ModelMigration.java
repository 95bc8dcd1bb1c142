package org.waggle.executor.model;

import java.nio.charset.StandardCharsets;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.lora.PaddedAdapter;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.peft.AdapterModules;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.RandomAdapter;

/**
 * Gives the weights of earlier releases the meaning that they were trained with. Their reward models scored at the end
 * of the turn, and their runs padded an adapter on some layers to all layers.
 */
public final class ModelMigration {
    private ModelMigration() {}

    /**
     * Writes the marker file which records that a new run's reward models score at {@link ScoredToken#LAST}. Call this
     * before the run's recipe is written.
     */
    public static void markNewRun(Recipe recipe, Storage storage, RunFolder folder) {
        if (recipe.phases().stream().anyMatch(phase -> !phase.objective().trainsWriter())) {
            storage.replace(folder.scoredToken(), ScoredToken.LAST.stored().getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns the token at which a run's reward models are scored. */
    static ScoredToken scoredToken(Storage storage, RunFolder folder) {
        return storage.exists(folder.recipe()) && !storage.exists(folder.scoredToken())
                ? ScoredToken.END_OF_TURN
                : ScoredToken.LAST;
    }

    /**
     * Records the scored token of a classifier that an earlier release trained. It stored only the prompt format, and
     * nothing at all when it fine-tuned a published classifier.
     */
    static ClassifierConfig classifier(ClassifierConfig stored, ModelFolder folder) {
        boolean isUnrecorded =
                stored.isTrainedHere() ? !stored.recordsPooling() : folder.run().isPresent();
        return isUnrecorded ? stored.scoredAt(ScoredToken.END_OF_TURN) : stored;
    }

    /** Returns whether a run's checkpoint may hold the model's adapter padded. */
    static boolean mayBePadded(Model model) {
        return model.spec().adapter() instanceof Lora lora && !lora.layers().isEmpty();
    }

    /** Pads an adapter if the checkpoint holds it padded, since the optimizer state then has that layout. */
    static Model withSavedLayers(Model model, Storage storage, Path checkpoint) {
        ModelFolder saved =
                new ModelFolder(storage, new Path(checkpoint, model.spec().name()));
        if (!mayBePadded(model) || model.weights() instanceof RandomAdapter || !saved.has(AdapterConfig.FILE)) {
            return model;
        }
        AdapterConfig config = AdapterConfig.read(
                saved.text(AdapterConfig.FILE), saved.folder().toString());
        if (config.root().has(AdapterModules.LAYERS)) {
            return model;
        }
        ModelSpec spec = config.padded(model.spec());
        PaddedAdapter weights = new PaddedAdapter(model.weights(), model.spec().trained(), spec.trained());
        return new Model(spec, weights, model.base(), model.hints());
    }
}
