package org.waggle.executor.model.architecture;

import java.util.Set;
import org.waggle.common.architecture.RopeScaling;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.failure.Check;
import org.waggle.executor.engine.network.NetworkShape;

/**
 * The hyperparameters of a decoder with RMSNorm, rotary embeddings, grouped-query attention (arXiv:2305.13245) and
 * SwiGLU, such as Llama (arXiv:2302.13971), Qwen2 (arXiv:2407.10671) and Qwen3 (arXiv:2505.09388).
 *
 * @param vocabulary number of token ids
 * @param hidden width of the residual stream
 * @param intermediate width of the feed-forward layer
 * @param layers number of layers
 * @param heads number of query heads
 * @param keyValueHeads number of key and value heads; divides {@code heads}
 * @param headSize width of a head, even; need not be {@code hidden / heads}
 * @param maxPositions context length in tokens
 * @param rotary the rotary position embedding
 * @param normEpsilon added to the mean square in RMSNorm
 * @param tiedEmbeddings true if the LM head shares the embeddings' weights
 * @param optional which of the optional parameters each layer has
 * @param variant its other differences from Llama
 */
public record LlamaConfig(
        int vocabulary,
        int hidden,
        int intermediate,
        int layers,
        int heads,
        int keyValueHeads,
        int headSize,
        int maxPositions,
        RotaryEmbedding rotary,
        double normEpsilon,
        boolean tiedEmbeddings,
        Set<OptionalParameter> optional,
        LlamaVariant variant) {
    private static final int LARGEST = 1 << 24;
    private static final int MAX_LAYERS = 1 << 12;

    public LlamaConfig {
        inRange("vocab-size", vocabulary, LARGEST);
        inRange("hidden-size", hidden, LARGEST);
        inRange("intermediate-size", intermediate, LARGEST);
        requireLayers(layers);
        inRange("heads", heads, LARGEST);
        inRange("key-value-heads", keyValueHeads, LARGEST);
        inRange("max-positions", maxPositions, Integer.MAX_VALUE);
        Check.that(heads % keyValueHeads == 0, "key-value-heads", keyValueHeads, "must divide heads " + heads);
        Check.that(headSize >= 2 && headSize % 2 == 0, "head-size", headSize, "must be even for rotary embeddings");
        Check.that(headSize <= LARGEST / heads, "head-size", headSize, "too large for heads " + heads);
        Check.that(normEpsilon > 0, "norm-epsilon", normEpsilon, "must be > 0");
        Check.that(variant.windows().size() == layers, "windows", variant.windows(), "must be one per layer");
        optional = Set.copyOf(optional);
    }

    /** A plain Llama: rotary embeddings of the default type, none of the optional parameters. */
    public LlamaConfig(
            int vocabulary,
            int hidden,
            int intermediate,
            int layers,
            int heads,
            int keyValueHeads,
            int headSize,
            int maxPositions,
            double ropeTheta,
            double normEpsilon,
            boolean tiedEmbeddings) {
        this(
                vocabulary,
                hidden,
                intermediate,
                layers,
                heads,
                keyValueHeads,
                headSize,
                maxPositions,
                new RotaryEmbedding(ropeTheta, new RopeScaling.None()),
                normEpsilon,
                tiedEmbeddings,
                Set.of(),
                LlamaVariant.llama(requireLayers(layers), headSize));
    }

    /** Returns the language model. */
    public NetworkShape shape() {
        return NetworkShape.of(new LlamaWeights(this).network());
    }

    /** Returns a number of layers after validating it, for callers that allocate per layer. */
    static int requireLayers(int layers) {
        inRange("layers", layers, MAX_LAYERS);
        return layers;
    }

    private static void inRange(String key, int value, int max) {
        Check.that(value >= 1 && value <= max, key, value, "must be in [1, %d]".formatted(max));
    }
}
