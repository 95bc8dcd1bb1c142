package org.waggle.executor.engine;

import org.waggle.common.recipe.Quantization;

/**
 * A matrix in NF4 or FP4, laid out as in bitsandbytes: value {@code i}, in row-major order, is {@code levels[code i] *
 * scales[i / 64]}. Blocks may span rows, and the last is padded.
 *
 * @param format determines the levels
 * @param rows number of outputs, also for a layer that is stored transposed
 * @param columns number of inputs
 * @param codes two codes a byte, the high nibble first; [blocks * 32]
 * @param scales [blocks]
 */
public record FourBitMatrix(Quantization format, int rows, int columns, byte[] codes, float[] scales) {
    /** Number of values that share a scale. */
    public static final int BLOCK = 64;

    /** arXiv:2305.14314, appendix E. */
    private static final float[] NF4_LEVELS = {
        -1f,
        -0.6961928f,
        -0.52507305f,
        -0.3949175f,
        -0.28444138f,
        -0.18477343f,
        -0.091050036f,
        0f,
        0.0795803f,
        0.1609302f,
        0.2461123f,
        0.33791524f,
        0.44070983f,
        0.562617f,
        0.72295684f,
        1f
    };

    /** A sign bit, and the magnitudes of bitsandbytes divided by their largest, 12. Both zeros are positive. */
    private static final float[] FP4_LEVELS = {
        0f,
        0.0052083335f,
        0.6666667f,
        1f,
        0.33333334f,
        0.5f,
        0.16666667f,
        0.25f,
        0f,
        -0.0052083335f,
        -0.6666667f,
        -1f,
        -0.33333334f,
        -0.5f,
        -0.16666667f,
        -0.25f
    };

    /** Returns the value of each code of a 4-bit format, in [-1, 1]; [16]. */
    public static float[] levels(Quantization format) {
        return sharedLevels(format).clone();
    }

    private static float[] sharedLevels(Quantization format) {
        return switch (format) {
            case NF4 -> NF4_LEVELS;
            case FP4 -> FP4_LEVELS;
            case AUTO, NONE ->
                throw new IllegalArgumentException("Invalid format: %s (must have 4 bits)".formatted(format));
        };
    }

    /** Returns a matrix of zeros, to be filled. */
    public static FourBitMatrix allocate(Quantization format, int rows, int columns) {
        int blocks = Math.toIntExact(((long) rows * columns + BLOCK - 1) / BLOCK);
        return new FourBitMatrix(
                format, rows, columns, new byte[Math.multiplyExact(blocks, BLOCK / 2)], new float[blocks]);
    }

    /** Returns the number of values, without padding. */
    public long size() {
        return (long) rows * columns;
    }

    /** Returns the dequantized value at a row-major index. */
    public float value(long index) {
        int code = (codes[(int) (index >> 1)] >> (4 * (int) (~index & 1))) & 15;
        return sharedLevels(format)[code] * scales[(int) (index / BLOCK)];
    }
}
