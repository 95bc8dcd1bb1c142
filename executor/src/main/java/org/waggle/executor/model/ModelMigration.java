package org.waggle.executor.model;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.peft.AdapterModules;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.RandomAdapter;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Gives the weights of earlier releases the meaning that they were trained with. Their reward models scored at the end
 * of the turn. Their runs padded an adapter on some layers to all layers, and gave an adapter its base's tokenizer.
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

    /** Returns whether an earlier release may have begun a run on this model with another tokenizer or layout. */
    static boolean mayDifferFromSaved(Model model) {
        boolean continuesAdapter =
                model.spec().adapter() instanceof Lora && !(model.weights() instanceof RandomAdapter);
        return continuesAdapter || mayBePadded(model) || !model.hints().isEmpty();
    }

    /**
     * Returns a model with the tokenizer and the layout that it has in a run's checkpoint. That checkpoint may instead
     * hold another model, from an earlier phase, or a model without a tokenizer file.
     */
    static Model asSaved(Model model, Storage storage, Path checkpoint) {
        ModelFolder saved =
                new ModelFolder(storage, new Path(checkpoint, model.spec().name()));
        Model begun = withoutAdaptedTower(model);
        return withSavedLayers(saved.has(Tokenizer.RULES_FILE) ? begun.withTokenizer(saved.files()) : begun, saved);
    }

    /** A run that has trained without its adapter's tensors for the tower continues so. */
    private static Model withoutAdaptedTower(Model model) {
        Map<String, String> files = new TreeMap<>(model.spec().files());
        files.remove(ImageProcessor.SKIPPED_TENSOR);
        return new Model(
                model.spec().with(model.spec().adapter(), files), model.weights(), model.base(), model.hints());
    }

    private static boolean mayBePadded(Model model) {
        return model.spec().adapter() instanceof Lora lora && !lora.layers().isEmpty();
    }

    /** Pads an adapter if the checkpoint holds it padded, since the optimizer state then has that layout. */
    private static Model withSavedLayers(Model model, ModelFolder saved) {
        if (!mayBePadded(model) || model.weights() instanceof RandomAdapter || !saved.has(AdapterConfig.FILE)) {
            return model;
        }
        AdapterConfig config = AdapterConfig.read(
                saved.text(AdapterConfig.FILE), saved.folder().toString());
        if (config.root().has(AdapterModules.LAYERS)) {
            return model;
        }
        ModelSpec spec = padded(model.spec(), config);
        PaddedAdapter weights = new PaddedAdapter(model.weights(), model.spec().trained(), spec.trained());
        return new Model(spec, weights, model.base(), model.hints());
    }

    /** Returns a spec whose adapter, on some layers, is padded to the plain one of a saved configuration. */
    private static ModelSpec padded(ModelSpec spec, AdapterConfig config) {
        Map<String, String> files = new TreeMap<>(spec.files());
        files.put(AdapterConfig.FILE, config.root().toPrettyString() + "\n");
        Lora own = (Lora) spec.adapter();
        return spec.with(new Lora(own.rank(), own.alpha(), config.names("target_modules")), files);
    }

    /**
     * The weights of an adapter on some layers, as those of one on all layers. The others' A and B are 0, and get no
     * gradient.
     *
     * @param narrow the weights of the adapter on some layers
     * @param own its parameters
     * @param padded the parameters of the adapter on all layers
     */
    private record PaddedAdapter(InitialWeights narrow, List<Parameter> own, List<Parameter> padded)
            implements InitialWeights {
        @Override
        public float[] read(long from, int length) {
            Map<String, Long> offsets = own.stream().collect(Collectors.toMap(Parameter::name, Parameter::offset));
            float[] values = new float[length];
            for (Parameter parameter : padded) {
                long begin = Math.max(from, parameter.offset());
                long end = Math.min(from + length, parameter.offset() + parameter.size());
                Long offset = offsets.get(parameter.name());
                if (begin < end && offset != null) {
                    float[] part = narrow.read(offset + begin - parameter.offset(), (int) (end - begin));
                    System.arraycopy(part, 0, values, (int) (begin - from), part.length);
                }
            }
            return values;
        }
    }
}
