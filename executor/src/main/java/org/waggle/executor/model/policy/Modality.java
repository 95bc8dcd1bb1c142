package org.waggle.executor.model.policy;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.prompt.Prompts;

/** A model's shape, with the behavior in which text and media models differ: heads, files, prompts and sampling. */
public sealed interface Modality extends Serializable permits TextModality, MediaModality {
    /**
     * Default completion lengths and preview counts. For a media model, a token is one generation step.
     *
     * @param maxTokens cap on the default of {@code max-tokens}
     * @param previews number of prompts whose completions the run's report shows
     * @param previewTokens length of those completions, in tokens
     */
    record SamplingDefaults(int maxTokens, int previews, int previewTokens) {}

    /**
     * Estimates the work of training, in the tokens that {@code micro-batch-tokens} counts.
     *
     * @param perPromptToken the cost of a prompt's token, which a group's completions share
     * @param perCompletionToken the cost of a completion's token, at least 1
     */
    record TokenCost(int perPromptToken, int perCompletionToken) {
        /** Every token counts once. */
        public static final TokenCost TEXT = new TokenCost(1, 1);
    }

    /** Returns the architecture and sizes. */
    ModelShape shape();

    /** Returns the media type of what the model generates. */
    String mediaType();

    /** Returns what the tokens of a sampled group cost in training. */
    TokenCost tokenCost();

    /** Returns whether the model scores its input instead of generating. */
    boolean isClassifier();

    /** Returns the number of outputs of the value or classification head; 0 without one. */
    int values();

    /** Returns the number of features that a value head reads; 0 if the model can have none. */
    int valueInputs();

    /** Returns the model with a value head, for an objective that trains a critic. */
    Modality with(ValueHead head);

    /**
     * Returns the model with a prompt format.
     *
     * @throws RunException if the format cannot be applied
     */
    Modality with(PromptRecipe prompts);

    /**
     * Returns the shape of a reward model that is trained from this model.
     *
     * @throws RunException if none can be
     */
    TextShape asClassifier(int outputs);

    /** Returns the path of the trained weights' file in a model folder. */
    String weightsFile();

    /** Returns the untrained weights of a complete model folder, by the path of their file. */
    SortedMap<String, MediaShape.Frozen> frozen();

    /** Returns the weights that the engine can hold in 4 bits. */
    List<Parameter> quantizable();

    /** Returns the {@code task_type} of an adapter's configuration, which may be JSON's null. */
    @Nullable
    String peftTask();

    /** Returns whether a configuration or tokenizer file of the base model is also saved in an adapter's folder. */
    boolean savesWithAdapter(String file);

    /**
     * Returns the model's files with a recipe's special tokens, chat template and image sizes.
     *
     * @throws RunException if they cannot be applied
     */
    Map<String, String> editedFiles(ModelSpec spec, Pretrained recipe);

    /** Implements {@link TokenizerCache#prompts(ModelSpec)}. */
    Prompts prompts(ModelSpec spec);

    /** Returns the texts of all tokens that completions can hold, joined in the order of their ids. */
    String vocabularyText(ModelSpec spec);

    /**
     * Caps the combined length of a prompt and its completion at the context length, if the model holds both in one
     * context.
     */
    int withinContext(long tokens);

    /**
     * Validates sampling settings.
     *
     * @throws RunException if one does not apply to the model
     */
    void validate(SamplingSettings settings);

    /**
     * Validates the token ids of a problem's prompt.
     *
     * @throws RunException if the model cannot complete it with these settings
     */
    void validate(Problem problem, int[] prompt, SamplingSettings settings);

    /** Returns the defaults for sampling lengths and previews that a recipe does not set. */
    SamplingDefaults samplingDefaults();

    /**
     * Tests on this machine the batch invariance that {@link #reproducibility} describes. Returns the smallest batch
     * size that violates it, or else 0.
     */
    int firstBatchDifference(ComputeSettings settings);

    /** Returns a user-facing description of how far sampling is batch-invariant. */
    String reproducibility();

    /** Returns warnings about why training this model on a GPU may not be bitwise reproducible. */
    List<String> gpuWarnings();

    /**
     * Calls {@code text} with a text model's shape, or {@code media} with a media model's shape. Higher-level packages
     * use this, each in one place, to choose their own implementation for the modality.
     */
    <T> T select(Function<TextShape, T> text, Function<MediaShape, T> media);
}
