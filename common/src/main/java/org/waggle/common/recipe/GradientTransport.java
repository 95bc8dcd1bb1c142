package org.waggle.common.recipe;

/** The data type of shuffled gradients. The lanes' gradients are always summed in float32. */
public enum GradientTransport {
    /** Full precision, without rounding. */
    FLOAT32,
    /** Rounded to the nearest bfloat16, ties to even: half the bytes, 8 bits of precision. */
    BFLOAT16
}
