package org.waggle.executor.model.policy;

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
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.prompt.Prompts;

/** The behavior of models that generate images or other media. */
record MediaModality(MediaShape shape) implements Modality {
    /**
     * Default number of prompts previewed in the report. It is higher than for text, because images are compared at a
     * glance.
     */
    private static final int PREVIEWS = 10;

    @Override
    public String mediaType() {
        return shape.mediaType();
    }

    @Override
    public TokenCost tokenCost() {
        return new TokenCost(0, shape.tokensPerStep());
    }

    @Override
    public boolean isClassifier() {
        return false;
    }

    @Override
    public int values() {
        return 0;
    }

    @Override
    public int valueInputs() {
        return 0;
    }

    @Override
    public Modality with(ValueHead head) {
        // The validation of the recipe rejects such an objective, and can name its key.
        return this;
    }

    @Override
    public Modality with(PromptRecipe prompts) {
        return new MediaModality(shape.with(prompts));
    }

    @Override
    public TextShape asClassifier(int outputs) {
        throw RunException.input("Cannot train a reward model from a model that generates %s", mediaType());
    }

    @Override
    public String weightsFile() {
        return shape.weightsFile();
    }

    @Override
    public SortedMap<String, MediaShape.Frozen> frozen() {
        return shape.frozen();
    }

    @Override
    public List<Parameter> quantizable() {
        return List.of();
    }

    @Override
    public @Nullable String peftTask() {
        return null;
    }

    @Override
    public boolean savesWithAdapter(String file) {
        return false;
    }

    @Override
    public Map<String, String> editedFiles(ModelSpec spec, Pretrained recipe) {
        throw RunException.input(
                "Invalid models.%s: only a language model has an eos-token, pad-token, chat-template or images",
                spec.name());
    }

    @Override
    public Prompts prompts(ModelSpec spec) {
        return TokenizerCache.prompts(shape.tokenizerFiles(), new PromptRecipe.Plain());
    }

    @Override
    public String vocabularyText(ModelSpec spec) {
        return "";
    }

    @Override
    public int withinContext(long tokens) {
        return (int) Math.min(Integer.MAX_VALUE, tokens);
    }

    @Override
    public void validate(SamplingSettings settings) {
        shape.validate(settings);
    }

    @Override
    public void validate(Problem problem, int[] prompt, SamplingSettings settings) {
        shape.validate(settings);
        shape.validate(prompt);
    }

    @Override
    public SamplingDefaults samplingDefaults() {
        return new SamplingDefaults(shape.usualSteps(), PREVIEWS, shape.usualSteps());
    }

    @Override
    public int firstBatchDifference(ComputeSettings settings) {
        // Batch invariance is not promised.
        return 0;
    }

    @Override
    public String reproducibility() {
        return "reproducible on CPUs; other lanes or slots change the rounding";
    }

    @Override
    public List<String> gpuWarnings() {
        // libtorch's switch for deterministic kernels is process-wide, and neither DJL nor TorchScript exposes it.
        return List.of(
                "diffusion training on a GPU is not bitwise reproducible: the gradients of attention, convolutions and resizing are summed in a varying order, so a repeated, retried or resumed step can give slightly different weights");
    }

    @Override
    public <T> T select(Function<TextShape, T> text, Function<MediaShape, T> media) {
        return media.apply(shape);
    }
}
