package org.waggle.executor.rollout.inference;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.TrainedFormat;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelOrigin;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.SavedSettings;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.image.ProcessorEdits;

/**
 * Finds models for inference, with the prompt settings and the precision that they were trained with.
 *
 * @param storage Hadoop's file systems
 */
public record ModelLoader(Storage storage) {
    /**
     * Reads and validates a model without loading its weights.
     *
     * @param source a run, a series, a hub id, or the folder of a model or an adapter
     * @throws RunException if it is missing or damaged
     */
    public InferenceModel read(String source, ModelChoice choice) {
        return read(source, new RunFolders(storage).modelFolder(source, choice));
    }

    /** As {@link #read(String, ModelChoice)}, for a model that may be given nothing but token ids. */
    public InferenceModel readForIds(String source, ModelChoice choice) {
        ModelFolder found = new RunFolders(storage).modelFolder(source, choice);
        return read(source, new ModelFolder(storage, found.folder(), found.baseRevision(), true));
    }

    private InferenceModel read(String source, ModelFolder found) {
        Path folder = found.folder();
        Model model = found.model(folder.getName(), new PromptRecipe.Plain());
        if (model.spec().isBaseEncoder()) {
            throw RunException.input(
                    "Cannot use %s: model_type %s is an encoder, which cannot generate text, and its config.json names no ForSequenceClassification class (train a head in a reward-model or verifier phase)",
                    source, ClassifierConfig.of(model.spec().files()).modelType());
        }
        TrainedFormat trained = format(folder, model.spec());
        ModelSpec spec = model.spec().with(trained.prompts());
        // A run logged the hints about its own model when it began.
        ModelSource named = ModelSource.resolve(storage, source);
        List<Warning> hints = folder.equals(named.path()) ? hints(named, model) : List.of();
        return new InferenceModel(
                new Model(spec, model.weights(), model.base(), hints),
                precision(source),
                trained.columns(),
                trained.extract(),
                trained.labelType(),
                trained.limits().orElse(null),
                found.run().isPresent(),
                new ModelOrigin(storage, folder).read());
    }

    /**
     * A model that Waggle has written keeps the settings of its base, which its run or its export had to accept. It was
     * trained as Waggle reads it. Only the cached copy of a Hub model may have lost files since.
     */
    private List<Warning> hints(ModelSource named, Model model) {
        Set<String> accepted = Stream.of(
                        WarningKind.CUSTOM_MODEL_CODE,
                        WarningKind.SPECIAL_TOKENS_NOT_SPLIT,
                        WarningKind.INCOMPLETE_CACHED_MODEL)
                .filter(kind -> kind != WarningKind.INCOMPLETE_CACHED_MODEL
                        || named.hub().isEmpty())
                .map(WarningKind::id)
                .collect(Collectors.toSet());
        return named.withUnreadParts(model).hints().stream()
                .filter(hint -> !(accepted.contains(hint.name()) && new SavedSettings(storage, named.path()).exist()))
                .toList();
    }

    /** Reads how the model in a folder was prompted in training, for inference and for recipes alike. */
    public TrainedFormat format(Path folder, ModelSpec model) {
        SavedSettings saved = new SavedSettings(storage, folder);
        return new TrainedFormat(
                saved.prompts(model),
                saved.columns(),
                saved.extract(),
                saved.labelType(),
                new SavedLimits(storage, folder).read());
    }

    /** Reads a model for a recipe's evaluators, with that recipe's prompt settings and image sizes. */
    public Model readFor(Recipe recipe, String source, ModelChoice choice) {
        Model model = read(source, choice).model();
        ModelRecipe settings = recipe.trained(model.spec().name());
        ModelSpec spec = model.spec().with(settings.prompts());
        if (settings instanceof ModelRecipe.Pretrained pretrained) {
            spec = spec.with(spec.adapter(), ProcessorEdits.applied(spec.files(), pretrained.images()));
        }
        return new Model(spec, model.weights(), model.base(), model.hints());
    }

    /** Returns the precision of a run's recipe, else the one saved in a model's folder, else float32. */
    public Precision precision(String source) {
        RunFolders runs = new RunFolders(storage);
        return runs.isRun(source)
                ? new RecipeReader(new ComponentRegistry())
                        .engine(source + "/recipe.yaml", runs.publicRecipe(source))
                        .precision()
                : new SavedSettings(
                                storage, ModelSource.resolve(storage, source).path())
                        .precision()
                        .orElse(Precision.FLOAT32);
    }
}
