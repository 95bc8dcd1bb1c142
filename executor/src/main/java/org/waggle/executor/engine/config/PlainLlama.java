package org.waggle.executor.engine.config;

import org.waggle.common.recipe.ModelRecipe.RandomLlama;
import org.waggle.executor.architecture.LlamaConfig;
import org.waggle.executor.engine.TextShape;

/**
 * A Llama that is defined by its sizes instead of a model folder.
 *
 * @param recipe the sizes
 * @param vocabulary number of token ids
 */
public record PlainLlama(RandomLlama recipe, int vocabulary) {
    private static final double NORM_EPSILON = 1e-5;

    /** The shape of SmolLM2-135M, for benchmarks without a download. */
    public static final TextShape SMOL_LM2 =
            new LlamaConfig(49_152, 576, 1_536, 30, 9, 3, 64, 8_192, 100_000, NORM_EPSILON, true).shape();

    /** Returns the language model's shape. */
    public TextShape shape() {
        return decoder().shape();
    }

    /** Returns the content of {@code config.json} with these special token ids. */
    public String config(int endOfSequence, int padding) {
        return ModelConfig.write(decoder(), endOfSequence, padding);
    }

    private LlamaConfig decoder() {
        return new LlamaConfig(
                vocabulary,
                recipe.hiddenSize(),
                recipe.intermediateSize(),
                recipe.layers(),
                recipe.heads(),
                recipe.keyValueHeads(),
                recipe.hiddenSize() / recipe.heads(),
                recipe.maxPositions(),
                recipe.ropeTheta(),
                NORM_EPSILON,
                recipe.tiedEmbeddings());
    }
}
