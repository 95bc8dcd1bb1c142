package org.waggle.executor.model.fourbit;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.model.policy.InitialWeights;

/** Rounds weights to NF4 or FP4, with the same bits as {@code quantize_4bit} of bitsandbytes on a CPU. */
final class FourBitQuantizer {
    private static final int BLOCK = FourBitMatrix.BLOCK;
    private static final int CHUNK = 1 << 17;
    private static final float SMALLEST_SCALE = 1e-38f;

    /**
     * Number of lookup table cells over [-2, 2). Each cell is narrow enough to hold at most one boundary between two
     * levels; those of FP4 are 1/384 apart around zero.
     */
    private static final int CELLS = 2048;

    private static final FourBitQuantizer NF4 = new FourBitQuantizer(Quantization.NF4);
    private static final FourBitQuantizer FP4 = new FourBitQuantizer(Quantization.FP4);

    /** The codes below and above each cell's next boundary, [cells * 2]. */
    private final byte[] cellCodes = new byte[2 * CELLS];

    private final float[] nextBoundary = new float[CELLS];

    private FourBitQuantizer(Quantization format) {
        float[] levels = FourBitMatrix.levels(format);
        List<Integer> ascending = IntStream.range(0, levels.length)
                .boxed()
                .sorted(Comparator.comparingDouble(code -> levels[code]))
                .toList();
        int cell = 0;
        for (int rank = 0; rank < levels.length; rank++) {
            int lower = ascending.get(rank);
            int upper = ascending.get(Math.min(rank + 1, levels.length - 1));
            float boundary = (levels[lower] + levels[upper]) / 2;
            for (int last = lower == upper ? CELLS - 1 : cell(boundary); cell <= last; cell++) {
                cellCodes[2 * cell] = (byte) lower;
                cellCodes[2 * cell + 1] = (byte) upper;
                nextBoundary[cell] = boundary;
            }
        }
    }

    /** Fills a matrix from its row-major values, which are read in parallel, 512 KiB at a time. */
    static void quantize(InitialWeights source, FourBitMatrix target) {
        FourBitQuantizer quantizer = target.format() == Quantization.NF4 ? NF4 : FP4;
        long size = target.size();
        LongStream.range(0, (size + CHUNK - 1) / CHUNK)
                .parallel()
                .map(chunk -> chunk * CHUNK)
                .forEach(first -> quantizer.chunk(
                        source.read(first, (int) Math.min(CHUNK, size - first)), target, (int) (first / BLOCK)));
    }

    private void chunk(float[] values, FourBitMatrix target, int firstBlock) {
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

    private void pack(float[] values, int from, float factor, byte[] codes, int block) {
        int first = block * (BLOCK / 2);
        for (int i = 0; i < BLOCK / 2; i++) {
            codes[first + i] =
                    (byte) ((code(values[from + 2 * i] * factor) << 4) | code(values[from + 2 * i + 1] * factor));
        }
    }

    /** Returns the code of the nearest level, the lower at a tie. Uses a sign bit to avoid an unpredictable branch. */
    private int code(float scaled) {
        int cell = cell(scaled);
        return cellCodes[2 * cell + (Float.floatToRawIntBits(nextBoundary[cell] - scaled) >>> 31)];
    }

    /**
     * Returns the lookup table cell of a value in [-2, 2). Adding 6 moves it into [4, 8), where all floats share an
     * exponent, so the top 11 mantissa bits are the cell index.
     */
    private static int cell(float scaled) {
        return (Float.floatToRawIntBits(scaled + 6) >> 12) & (CELLS - 1);
    }
}
