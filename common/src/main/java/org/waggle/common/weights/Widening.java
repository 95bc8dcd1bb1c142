package org.waggle.common.weights;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.EnumSet;
import java.util.Set;
import org.waggle.common.data.BFloat16;

/** Converts stored F32, BF16, F16 and F8_E4M3 values losslessly to float32. */
final class Widening {
    private static final Set<Dtype> TYPES = EnumSet.of(Dtype.F32, Dtype.BF16, Dtype.F16);
    private static final int HALF_FRACTION_BITS = 10;
    private static final int HALF_LARGEST_EXPONENT = 0x1F;
    private static final int HALF_TO_SINGLE_EXPONENT = 127 - 15;
    private static final float SMALLEST_HALF = 0x1p-24f;
    private static final int FRACTION_SHIFT = 23 - HALF_FRACTION_BITS;

    private Widening() {}

    /** Whether a type's values are weights as they stand. Those of FP8 need a scale. */
    static boolean isExact(Dtype dtype) {
        return TYPES.contains(dtype);
    }

    /** Converts a buffer's remaining little-endian values into {@code target}, starting at index {@code from}. */
    static void widen(Dtype dtype, ByteBuffer source, float[] target, int from) {
        ByteBuffer ordered = source.order(ByteOrder.LITTLE_ENDIAN);
        if (dtype == Dtype.F32) {
            ordered.asFloatBuffer().get(target, from, ordered.remaining() / Float.BYTES);
            return;
        }
        if (dtype == Dtype.F8_E4M3) {
            for (int at = from; ordered.hasRemaining(); at++) {
                target[at] = quarter(ordered.get());
            }
            return;
        }
        short[] bits = new short[ordered.remaining() / Short.BYTES];
        ordered.asShortBuffer().get(bits);
        for (int i = 0; i < bits.length; i++) {
            target[from + i] = dtype == Dtype.BF16 ? BFloat16.widen(bits[i]) : half(bits[i]);
        }
    }

    /** E4M3 (arXiv:2209.05433) is a half's sign, exponent and fraction, with a bias 8 lower and no infinities. */
    private static float quarter(byte bits) {
        int magnitude = bits & Byte.MAX_VALUE;
        return magnitude == Byte.MAX_VALUE ? Float.NaN : (bits < 0 ? -0x1p8f : 0x1p8f) * half((short) (magnitude << 7));
    }

    static float half(short bits) {
        int exponent = (bits >> HALF_FRACTION_BITS) & HALF_LARGEST_EXPONENT;
        int fraction = bits & ((1 << HALF_FRACTION_BITS) - 1);
        float sign = bits < 0 ? -1 : 1;
        if (exponent == 0) {
            return sign * fraction * SMALLEST_HALF;
        }
        int wide = exponent == HALF_LARGEST_EXPONENT ? 0xFF : exponent + HALF_TO_SINGLE_EXPONENT;
        return sign * Float.intBitsToFloat((wide << 23) | (fraction << FRACTION_SHIFT));
    }
}
