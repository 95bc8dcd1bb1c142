package org.waggle.executor.rollout.inference;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.recipe.resolve.TrainedFormat;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelOrigin;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.model.SavedSettings;
import org.waggle.executor.model.export.ModelExport;
import org.waggle.executor.model.export.ServingFiles;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.unread.GenerationSettings;

/**
 * A model that is ready to be opened for inference, in this process or on an executor.
 *
 * @param model its files and prompt settings
 * @param precision type of its weights and activations
 * @param columns the columns of its training data by role; empty if they are unknown
 * @param extract the expressions that extracted a part of those columns, by role
 * @param labelType the Spark type of the labels that it has learned, as DDL; empty for none
 * @param limits where its completions ended in training; null if that is unknown
 * @param isCheckpoint whether it was read from a run's folder, where it has the generation settings of its base
 * @param origin its {@link ModelOrigin}; empty if that is unknown
 */
public record InferenceModel(
        Model model,
        Precision precision,
        Map<String, String> columns,
        Map<String, String> extract,
        String labelType,
        @Nullable CompletionLimits limits,
        boolean isCheckpoint,
        String origin)
        implements Serializable {
    /** Tokens whose logits are held at once. */
    public static final int HEAD_CHUNK_TOKENS = 1024;

    /** Returns what tells other programs how to prompt an export of the model. */
    public ServingFiles serving(ModelExport.Contents contents) {
        return new ServingFiles(spec(), columns, Optional.ofNullable(limits), isCheckpoint, contents);
    }

    /**
     * Writes the model with its {@link #serving} files.
     *
     * @param settings {@link #settingsFiles} or {@link #trainingFiles}
     * @return those files, whose hints the caller shows
     */
    public ServingFiles export(ModelExport export, Map<String, String> settings) {
        ServingFiles serving = serving(export.contents());
        Map<String, String> files = new TreeMap<>(settings);
        files.putAll(serving.files());
        write(export, files);
        return serving;
    }

    /** Writes the model with its origin and some further texts, by file name. */
    public void write(ModelExport export, Map<String, String> further) {
        Map<String, String> files = new TreeMap<>(further);
        files.putAll(ModelOrigin.files(origin));
        export.write(model, files);
    }

    /**
     * Returns the files, by name, of the settings that a checkpoint takes from its run: columns, limits and precision.
     */
    public Map<String, String> settingsFiles() {
        Map<String, String> files = trainingFiles();
        files.put(SavedSettings.PRECISION_FILE, precision.name().toLowerCase(Locale.ROOT));
        return files;
    }

    /** Returns {@link #settingsFiles} without the precision. */
    public Map<String, String> trainingFiles() {
        Map<String, String> files = new TreeMap<>();
        if (!columns.isEmpty()) {
            files.put(SavedSettings.COLUMNS_FILE, StoredPrompts.writeColumns(columns, extract, labelType));
        }
        Optional.ofNullable(limits).ifPresent(known -> files.put(SavedSettings.LIMITS_FILE, known.write()));
        return files;
    }

    /** Returns how the model was prompted in training, with any overrides. */
    public TrainedFormat format() {
        return new TrainedFormat(spec().prompts(), columns, extract, labelType, Optional.ofNullable(limits));
    }

    /** Returns the limits of training for single turns; empty if they are unknown, or were those of episodes. */
    public Optional<CompletionLimits> limitsOfTurns() {
        return Optional.ofNullable(limits).filter(own -> !own.ofEpisodes());
    }

    /** Returns the limits of training for episodes; empty if it had none. */
    public Optional<CompletionLimits> limitsOfEpisodes() {
        return Optional.ofNullable(limits).filter(CompletionLimits::ofEpisodes);
    }

    /** Returns the stop strings of the model's generation settings. */
    public List<String> stopStrings() {
        return GenerationSettings.of(spec().files()).stopStrings();
    }

    /**
     * Returns what the model's generation settings do to its logits. A checkpoint was trained, evaluated and chosen
     * without those of its base, so it gets none.
     */
    public LogitRules rules() {
        return isCheckpoint
                ? LogitRules.NONE
                : GenerationSettings.of(spec().files()).rules();
    }

    /** Returns whether this is a reward model with one output, or with an ensemble of heads. */
    public boolean hasSingleScore() {
        return spec().isClassifier()
                && (spec().text().values() == 1
                        || ClassifierConfig.of(spec().files()).isEnsemble());
    }

    /** Returns the model's shape, files and prompt settings. */
    public ModelSpec spec() {
        return model.spec();
    }

    /** Overrides the precision. */
    public InferenceModel in(Precision other) {
        return new InferenceModel(model, other, columns, extract, labelType, limits, isCheckpoint, origin);
    }

    /** Returns a copy with another quantization; AUTO keeps the current quantization. */
    public InferenceModel in(Quantization other) {
        return new InferenceModel(
                QuantizedModels.of(model, other), precision, columns, extract, labelType, limits, isCheckpoint, origin);
    }

    /** Returns a copy that reads rows as if it had been trained with these columns, expressions and type of labels. */
    public InferenceModel reading(Map<String, String> roles, Map<String, String> expressions, String type) {
        return new InferenceModel(model, precision, roles, expressions, type, limits, isCheckpoint, origin);
    }

    /** Passes text prompts to the model without a chat template. */
    public InferenceModel plain() {
        return with(new PromptRecipe.Plain());
    }

    /** Overrides the prompt format. */
    public InferenceModel with(PromptRecipe prompts) {
        return new InferenceModel(
                model.with(prompts), precision, columns, extract, labelType, limits, isCheckpoint, origin);
    }

    /**
     * Renders text prompts with the chat template, keeping the saved settings that are not overridden.
     *
     * @param system system message for every prompt, before any of its own; empty keeps the saved one
     * @param variables template variables, each as JSON
     */
    public InferenceModel chat(String system, Map<String, String> variables) {
        PromptRecipe.Chat saved =
                spec().prompts() instanceof PromptRecipe.Chat chat ? chat : new PromptRecipe.Chat("", Map.of());
        Map<String, String> merged = new TreeMap<>(saved.variables());
        merged.putAll(variables);
        return with(new PromptRecipe.Chat(
                system.isEmpty() ? saved.system() : system,
                merged,
                saved.toolFormat(),
                !system.isEmpty() || saved.joinsSystem()));
    }

    /**
     * Validates that the model has an LM head.
     *
     * @throws RunException for a classifier or a media model
     */
    public void requireLanguageModel() {
        spec().requireDecoder();
        if (!spec().text().hasLmHead()) {
            throw RunException.input(
                    "Cannot generate with this model: it is a reward model with no LM head (score with:"
                            + " waggle reward '{type: model, model: …}')");
        }
    }

    /**
     * Loads the weights. The caller closes the result; tasks use {@link SharedModels} instead.
     *
     * @param gpu index of the GPU; empty for the CPU
     * @param threads CPU threads of one call
     */
    public OpenPolicy open(OptionalInt gpu, int threads) {
        return open(gpu.stream().boxed().toList(), threads);
    }

    /** Like {@link #open(OptionalInt, int)}. A model that is divided among several GPUs can only score. */
    OpenPolicy open(List<Integer> gpus, int threads) {
        return model.open(new ComputeSettings(
                gpus, threads, threads, HEAD_CHUNK_TOKENS, Activations.KEPT, precision, Offload.NONE, true));
    }
}
