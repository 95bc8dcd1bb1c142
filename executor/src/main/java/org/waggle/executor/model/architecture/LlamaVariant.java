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
 * @param fusedProjections whether checkpoints store {@code qkv_proj} and {@code gate_up_proj} instead of their parts
 */
public record LlamaVariant(
        List<Integer> windows, Set<Integer> layersWithoutRope, Multipliers multipliers, boolean fusedProjections) {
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
        return new LlamaVariant(Collections.nCopies(layers, 0), Set.of(), Multipliers.llama(headSize), false);
    }
}
