package org.waggle.executor.model.policy;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.DecodingMemory;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/**
 * A model whose output is an {@link Attachment} instead of text, such as a diffusion model. One step of its generation
 * is a token, and its policy samples in the session of a {@link GeneratorSpec}.
 */
public interface MediaShape extends ModelShape {
    /**
     * Weights that belong to the model and are never trained.
     *
     * @param parameters in the order of the flat vector that {@code weights} reads
     */
    record Frozen(List<Parameter> parameters, InitialWeights weights) implements Serializable {}

    /**
     * The file from which the model's own library loads a LoRA adapter. It has no alpha, so the update is B A.
     *
     * @param prefix precedes the name of each adapted module
     */
    record LoraFile(String name, String prefix) {}

    /** Returns the file that an exported adapter has in addition to PEFT's. */
    LoraFile loraFile();

    /** Returns the media type of the model's outputs. */
    String mediaType();

    /** Returns the path of the trained weights' file in a model folder. */
    String weightsFile();

    /** Returns the untrained weights of a complete model folder, by the path of their file. */
    SortedMap<String, Frozen> frozen();

    /** Returns the files of the tokenizer that reads its prompts. */
    Map<String, String> tokenizerFiles();

    /**
     * Returns this model with a prompt format.
     *
     * @throws RunException if it does not support the format
     */
    MediaShape with(PromptRecipe prompts);

    /** Whether its output depends on the prompt. */
    default boolean readsPrompts() {
        return true;
    }

    /** Returns the model's usual number of sampling steps. */
    int usualSteps();

    /**
     * Validates a prompt.
     *
     * @throws RunException if the model cannot read all of it
     */
    void validate(int[] prompt);

    /**
     * Validates sampling settings.
     *
     * @throws RunException if one does not apply to this model
     */
    void validate(SamplingSettings settings);

    /**
     * Returns the SFT example of a prompt, with one trained token.
     *
     * @param completion a reference to the target output, such as a path, or that output encoded as text
     * @throws RunException if the target output cannot be read
     */
    TrainingSequence demonstration(int[] prompt, String completion, Seed seed);

    /**
     * Returns the number of tokens that one forward pass of the network counts as against the
     * {@code micro-batch-tokens} limit.
     */
    int tokensPerStep();

    /** Estimates the bytes of activations that a backward pass through one evaluation of the network keeps. */
    long bytesPerStep();

    @Override
    default TextShape asText() {
        throw RunException.input(
                "Cannot use this model for text: it generates %s (use waggle generate --out DIR)", mediaType());
    }

    @Override
    default ActivationMemory activationMemory(Precision precision, CpuArithmetic cpu) {
        return new ActivationMemory() {
            @Override
            public long layers(Activations activations, long tokens) {
                return Math.max(1, tokens / tokensPerStep()) * bytesPerStep();
            }

            @Override
            public long widened() {
                return 0;
            }

            @Override
            public long head(long tokens) {
                return 0;
            }
        };
    }

    @Override
    default GpuMemory gpuMemory(Precision precision) {
        return GpuMemory.linear(this, precision, bytesPerStep() / tokensPerStep());
    }

    /**
     * Estimates sampling memory as a quarter of a training step's activations: without a backward pass, only the skip
     * connections and one block's activations are kept.
     */
    @Override
    default DecodingMemory decodingMemory(Precision precision) {
        return new DecodingMemory(0, bytesPerStep() / 4, 0, List.of());
    }
}
