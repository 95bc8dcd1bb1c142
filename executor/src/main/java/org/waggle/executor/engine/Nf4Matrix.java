package org.waggle.executor.engine;

/**
 * A matrix in 4-bit NormalFloat, laid out as in bitsandbytes: value {@code i}, in row-major order, is
 * {@code levels[code i] * scales[i / 64]}. Blocks may span rows, and the last is padded.
 *
 * @param rows number of outputs, also for a layer that is stored transposed
 * @param columns number of inputs
 * @param codes two codes a byte, the high nibble first; [blocks * 32]
 * @param scales [blocks]
 */
public record Nf4Matrix(int rows, int columns, byte[] codes, float[] scales) {
    /** Number of values that share a scale. */
    public static final int BLOCK = 64;

    private static final float[] LEVELS = {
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

    /** Returns the values of the codes in ascending order, from -1 to 1; [16]. */
    public static float[] levels() {
        return LEVELS.clone();
    }

    /** Returns a matrix of zeros, to be filled. */
    public static Nf4Matrix allocate(int rows, int columns) {
        int blocks = Math.toIntExact(((long) rows * columns + BLOCK - 1) / BLOCK);
        return new Nf4Matrix(rows, columns, new byte[Math.multiplyExact(blocks, BLOCK / 2)], new float[blocks]);
    }

    /** Returns the number of values, without padding. */
    public long size() {
        return (long) rows * columns;
    }

    /** Returns the dequantized value at a row-major index. */
    public float value(long index) {
        int code = (codes[(int) (index >> 1)] >> (4 * (int) (~index & 1))) & 15;
        return LEVELS[code] * scales[(int) (index / BLOCK)];
    }
}
