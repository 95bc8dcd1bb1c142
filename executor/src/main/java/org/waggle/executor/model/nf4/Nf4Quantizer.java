package org.waggle.executor.model.nf4;

import java.util.Arrays;
import java.util.stream.LongStream;
import org.waggle.executor.engine.Nf4Matrix;
import org.waggle.executor.policy.InitialWeights;

/** Rounds weights to NF4, with the same bits as {@code quantize_4bit} of bitsandbytes on a CPU. */
final class Nf4Quantizer {
    private static final int BLOCK = Nf4Matrix.BLOCK;
    private static final int CHUNK = 1 << 17;
    private static final float SMALLEST_SCALE = 1e-38f;

    /**
     * Number of lookup table cells over [-2, 2). Each cell is narrow enough to hold at most one boundary between two
     * NF4 levels.
     */
    private static final int CELLS = 64;

    private static final int[] LOWER_CODE = new int[CELLS];
    private static final float[] NEXT_BOUNDARY = new float[CELLS];

    static {
        float[] levels = Nf4Matrix.levels();
        Arrays.fill(LOWER_CODE, levels.length - 1);
        Arrays.fill(NEXT_BOUNDARY, Float.POSITIVE_INFINITY);
        for (int code = levels.length - 2; code >= 0; code--) {
            float boundary = (levels[code] + levels[code + 1]) / 2;
            Arrays.fill(LOWER_CODE, 0, cell(boundary) + 1, code);
            Arrays.fill(NEXT_BOUNDARY, 0, cell(boundary) + 1, boundary);
        }
    }

    private Nf4Quantizer() {}

    /** Fills a matrix from its row-major values, which are read in parallel, 512 KiB at a time. */
    static void quantize(InitialWeights source, Nf4Matrix target) {
        long size = target.size();
        LongStream.range(0, (size + CHUNK - 1) / CHUNK)
                .parallel()
                .map(chunk -> chunk * CHUNK)
                .forEach(first ->
                        chunk(source.read(first, (int) Math.min(CHUNK, size - first)), target, (int) (first / BLOCK)));
    }

    private static void chunk(float[] values, Nf4Matrix target, int firstBlock) {
        int whole = values.length / BLOCK;
        for (int block = 0; block < whole; block++) {
            float scale = largest(values, block * BLOCK);
            target.scales()[firstBlock + block] = scale;
            pack(values, block * BLOCK, 1 / Math.max(scale, SMALLEST_SCALE), target.codes(), firstBlock + block);
        }
        if (whole * BLOCK < values.length) {
            // Only in a partial block does bitsandbytes divide, and store the clamped scale.
            float[] rest = Arrays.copyOfRange(values, whole * BLOCK, (whole + 1) * BLOCK);
            float scale = Math.max(largest(rest, 0), SMALLEST_SCALE);
            for (int i = 0; i < BLOCK; i++) {
                rest[i] /= scale;
            }
            target.scales()[firstBlock + whole] = scale;
            pack(rest, 0, 1, target.codes(), firstBlock + whole);
        }
    }

    /**
     * Returns a block's largest absolute value, or NaN if it has one. Compares the bits as integers, which is faster
     * than comparing floats.
     */
    private static float largest(float[] values, int from) {
        int bits = 0;
        for (int i = 0; i < BLOCK; i++) {
            bits = Math.max(bits, Float.floatToRawIntBits(values[from + i]) & Integer.MAX_VALUE);
        }
        return Float.intBitsToFloat(bits);
    }

    private static void pack(float[] values, int from, float factor, byte[] codes, int block) {
        int first = block * (BLOCK / 2);
        for (int i = 0; i < BLOCK / 2; i++) {
            codes[first + i] =
                    (byte) ((code(values[from + 2 * i] * factor) << 4) | code(values[from + 2 * i + 1] * factor));
        }
    }

    /**
     * Returns the code of the nearest NF4 level, the lower at a tie. Uses a sign bit to avoid an unpredictable branch.
     */
    private static int code(float scaled) {
        int cell = cell(scaled);
        return LOWER_CODE[cell] + (Float.floatToRawIntBits(NEXT_BOUNDARY[cell] - scaled) >>> 31);
    }

    /**
     * Returns the lookup table cell of a value in [-2, 2). Adding 6 moves it into [4, 8), where all floats share an
     * exponent, so the top six mantissa bits are the cell index.
     */
    private static int cell(float scaled) {
        return (Float.floatToRawIntBits(scaled + 6) >> 17) & (CELLS - 1);
    }
}
