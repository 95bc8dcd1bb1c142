package org.waggle.common.weights;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.waggle.common.data.BFloat16;
import org.waggle.common.failure.RunException;

/** Rounds float32 values to F32, BF16 or F16 as PyTorch does: to the nearest value, with ties to even. */
public final class Narrowing {
    private static final int BFLOAT_FRACTION_BITS = 7;
    private static final int HALF_FRACTION_BITS = 10;
    private static final int HALF_MIN_EXPONENT = -14;
    private static final float HALF_OVERFLOW = 65520;
    private static final int HALF_SIGN = 0x8000;
    private static final int HALF_INFINITY = 0x7C00;
    private static final int HALF_NAN = 0x7E00;

    private Narrowing() {}

    /** Rounds a value to the nearest one that {@code dtype} can represent. Values beyond its range become infinite. */
    public static float rounded(Dtype dtype, float value) {
        if (dtype == Dtype.F32) {
            return value;
        }
        short bits = bits(dtype, value);
        return dtype == Dtype.BF16 ? BFloat16.widen(bits) : Widening.half(bits);
    }

    /**
     * Rounds a value up or down to BF16 or F16, with the probabilities that make the result's expectation the value.
     *
     * @param uniform a random number in [0, 1)
     */
    public static float roundedStochastically(Dtype dtype, float value, double uniform) {
        int lastBit = dtype == Dtype.BF16
                ? Math.max(Math.getExponent(value), Float.MIN_EXPONENT) - BFLOAT_FRACTION_BITS
                : Math.max(Math.getExponent(value), HALF_MIN_EXPONENT) - HALF_FRACTION_BITS;
        return (float) Math.scalb(Math.floor(Math.scalb((double) value, -lastBit) + uniform), lastBit);
    }

    /**
     * Encodes values in a tensor's data type, little-endian. They may be only part of the tensor.
     *
     * @throws RunException if a finite value would become infinite
     */
    public static ByteBuffer bytes(TensorSpec tensor, float[] values) {
        Dtype dtype = tensor.dtype();
        ByteBuffer bytes = ByteBuffer.allocate(values.length * dtype.bytes()).order(ByteOrder.LITTLE_ENDIAN);
        if (dtype == Dtype.F32) {
            bytes.asFloatBuffer().put(values);
            return bytes;
        }
        short[] bits = new short[values.length];
        for (int i = 0; i < values.length; i++) {
            float value = values[i];
            if (Math.abs(value) >= HALF_OVERFLOW && Float.isFinite(value) && Float.isInfinite(rounded(dtype, value))) {
                throw RunException.input(
                        "Cannot write %s: its value %s overflows %s",
                        tensor.name(),
                        value,
                        dtype == Dtype.F16
                                ? "float16 (use the dtype bfloat16 or float32)"
                                : "bfloat16 (use the dtype float32)");
            }
            bits[i] = bits(dtype, value);
        }
        bytes.asShortBuffer().put(bits);
        return bytes;
    }

    private static short bits(Dtype dtype, float value) {
        return switch (dtype) {
            case BF16 -> BFloat16.round(value);
            case F16 -> half(value);
            default ->
                throw new IllegalArgumentException("Invalid dtype: %s (must be F32, BF16 or F16)".formatted(dtype));
        };
    }

    /** Returns the bits of the nearest float16. Replaces {@code Float.floatToFloat16}, which needs Java 20. */
    private static short half(float value) {
        if (Float.isNaN(value)) {
            return HALF_NAN;
        }
        int sign = (Float.floatToRawIntBits(value) >>> Short.SIZE) & HALF_SIGN;
        float magnitude = Math.abs(value);
        if (magnitude >= HALF_OVERFLOW) {
            return (short) (sign | HALF_INFINITY);
        }
        int exponent = Math.max(Math.getExponent(magnitude), HALF_MIN_EXPONENT);
        int significand = (int) Math.rint(Math.scalb(magnitude, HALF_FRACTION_BITS - exponent));
        // The significand's leading bit, and any carry from rounding, add to the exponent.
        return (short) (sign | (((exponent - HALF_MIN_EXPONENT) << HALF_FRACTION_BITS) + significand));
    }
}
