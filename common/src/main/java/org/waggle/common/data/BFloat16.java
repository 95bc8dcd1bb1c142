package org.waggle.common.data;

/** Brain floating point: the upper half of a float32, with its exponent and 8 bits of precision. */
public final class BFloat16 {
    private static final int ROUND = 0x7FFF;
    private static final short NAN = 0x7FC0;

    private BFloat16() {}

    /** Returns the bits of the nearest bfloat16, with ties rounded to even. */
    public static short round(float value) {
        if (Float.isNaN(value)) {
            return NAN;
        }
        int bits = Float.floatToRawIntBits(value);
        return (short) ((bits + ROUND + (bits >>> Short.SIZE & 1)) >>> Short.SIZE);
    }

    /** Rounds {@code count} values, starting at index {@code from}. */
    public static short[] round(float[] values, int from, int count) {
        short[] bits = new short[count];
        for (int i = 0; i < count; i++) {
            bits[i] = round(values[from + i]);
        }
        return bits;
    }

    /** Converts a bfloat16 value to float32 exactly. */
    public static float widen(short bits) {
        return Float.intBitsToFloat(bits << Short.SIZE);
    }
}
