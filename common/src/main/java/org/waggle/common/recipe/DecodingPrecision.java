package org.waggle.common.recipe;

/** The data type of the weight copy used for decoding. Applies to CPUs that compute in float32. */
public enum DecodingPrecision {
    /** Float16 for the base of a LoRA policy, which is packed once. Weights that change in every step stay exact. */
    AUTO,
    /** The weights that the model trains and scores with. */
    EXACT,
    /** Large matrices are rounded to float16. Activations and sums stay float32. */
    FLOAT16;

    /** Returns the type for the base of a LoRA policy; never {@code AUTO}. */
    public DecodingPrecision forLora() {
        return this == AUTO ? FLOAT16 : this;
    }
}
