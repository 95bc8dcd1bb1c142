package org.waggle.common.recipe;

/** The data type of the weight copy used for decoding. Applies to CPUs that compute in float32. */
public enum DecodingPrecision {
    /**
     * Uses float16 for the frozen base model of a LoRA policy, which is converted only once. Weights that change in
     * every step are not rounded.
     */
    AUTO,
    /** Decodes with the same unrounded weights that training and scoring use. */
    EXACT,
    /** Large matrices are rounded to float16. Activations and sums stay float32. */
    FLOAT16;

    /** Returns the decoding precision of a LoRA policy's frozen base model, resolving {@code AUTO} to float16. */
    public DecodingPrecision forLora() {
        return this == AUTO ? FLOAT16 : this;
    }
}
