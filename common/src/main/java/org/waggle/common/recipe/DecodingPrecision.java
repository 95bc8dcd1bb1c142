package org.waggle.common.recipe;

/**
 * The values of {@code engine.decoding-weights}. Stored recipes contain them, but decoding always uses exact weights.
 */
public enum DecodingPrecision {
    AUTO,
    EXACT,
    FLOAT16
}
