package org.waggle.executor.model.architecture;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.waggle.common.failure.Check;

/**
 * The masks, constants and names in which a Llama-like decoder differs from Llama.
 *
 * @param windows each layer's sliding window in tokens, including the query's own; 0 for full attention
 * @param layersWithoutRope indices of the layers that apply no rotary embedding
 * @param multipliers constant factors
 * @param queryScaling how queries grow with their position
 * @param names the linear layers that checkpoints store
 */
public record LlamaVariant(
        List<Integer> windows,
        Set<Integer> layersWithoutRope,
        Multipliers multipliers,
        QueryScaling queryScaling,
        Names names) {
    /** The names of a layer's projections, some of which hold several of Llama's in one matrix. */
    public enum Names {
        /** A matrix for each projection. */
        LLAMA,
        /** {@code qkv_proj} and {@code gate_up_proj}. */
        PHI3,
        /** {@code shared_mlp}, whose {@code input_linear} holds the gate and up projections. */
        GRANITE4
    }

    /**
     * Multiplies the query at position p by 1 + beta ln(1 + floor(p / positions)), as in Llama 4.
     *
     * @param beta at least 0, which leaves all queries unchanged
     * @param positions number of tokens that share a factor
     */
    public record QueryScaling(double beta, int positions) {
        /** Leaves all queries unchanged. */
        public static final QueryScaling NONE = new QueryScaling(0, 1);
    }

    /**
     * Factors on activations. Folding them into the weights would change AdamW's steps and untie the embeddings.
     *
     * @param embedding multiplies the embeddings
     * @param attention multiplies the attention scores
     * @param residual multiplies what each block adds to the residual stream
     * @param logits multiplies the LM head's logits
     */
    public record Multipliers(double embedding, double attention, double residual, double logits) {
        /** Returns Llama's multipliers, which scale only the attention scores, by 1 / sqrt(headSize). */
        public static Multipliers llama(int headSize) {
            return new Multipliers(1, 1 / Math.sqrt(headSize), 1, 1);
        }
    }

    public LlamaVariant {
        windows.forEach(window -> Check.that(window >= 0, "sliding window", window, "must be >= 0"));
        windows = List.copyOf(windows);
        layersWithoutRope = Set.copyOf(layersWithoutRope);
    }

    /** Returns the variant that differs in nothing. */
    public static LlamaVariant llama(int layers, int headSize) {
        return new LlamaVariant(
                Collections.nCopies(layers, 0), Set.of(), Multipliers.llama(headSize), QueryScaling.NONE, Names.LLAMA);
    }
}
