package org.waggle.common.data;

/** A model's compute precision. Master weights, gradients and optimizer moments are always float32. */
public enum Precision {
    /** IEEE single precision. */
    FLOAT32(Float.BYTES),
    /** Brain floating point ({@link BFloat16}): half the memory, two or three decimal digits. */
    BFLOAT16(Short.BYTES);

    private final int bytes;

    Precision(int bytes) {
        this.bytes = bytes;
    }

    /** Size of one number in bytes. */
    public int bytes() {
        return bytes;
    }
}
