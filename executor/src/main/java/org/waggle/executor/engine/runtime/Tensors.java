package org.waggle.executor.engine.runtime;

import ai.djl.Device;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.ndarray.types.SparseFormat;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.JniUtils;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.nio.LongBuffer;
import org.waggle.common.data.Precision;

/** Tensors in CPU memory whose content Java writes and reads in place, without a copy. */
public final class Tensors {
    private Tensors() {}

    /** An uninitialised tensor on the CPU. */
    public static PtNDArray empty(PtNDManager manager, DataType type, long... shape) {
        return JniUtils.createEmptyNdArray(manager, new Shape(shape), type, Device.cpu(), SparseFormat.DENSE);
    }

    /** Copies row-major values into a new int64 tensor. */
    public static PtNDArray longs(PtNDManager manager, long[] values, long... shape) {
        PtNDArray tensor = empty(manager, DataType.INT64, shape);
        longs(tensor).put(values);
        return tensor;
    }

    /** Widens row-major values into a new int64 tensor. */
    public static PtNDArray longs(PtNDManager manager, int[] values, long... shape) {
        PtNDArray tensor = empty(manager, DataType.INT64, shape);
        LongBuffer buffer = longs(tensor);
        for (int value : values) {
            buffer.put(value);
        }
        return tensor;
    }

    /** Copies row-major values into a new float32 tensor. */
    public static PtNDArray floats(PtNDManager manager, float[] values, long... shape) {
        PtNDArray tensor = empty(manager, DataType.FLOAT32, shape);
        floats(tensor).put(values);
        return tensor;
    }

    /** Copies values into a new float64 vector. */
    public static PtNDArray doubles(PtNDManager manager, double... values) {
        PtNDArray tensor = empty(manager, DataType.FLOAT64, values.length);
        bytes(tensor).asDoubleBuffer().put(values);
        return tensor;
    }

    /** Returns a view of the tensor's memory, valid until the tensor is closed. */
    public static LongBuffer longs(PtNDArray tensor) {
        return bytes(tensor).asLongBuffer();
    }

    /** Returns a view of the tensor's memory, valid until the tensor is closed. */
    public static FloatBuffer floats(PtNDArray tensor) {
        return bytes(tensor).asFloatBuffer();
    }

    /** Returns a view of the tensor's memory in native byte order, valid until the tensor is closed. */
    public static ByteBuffer bytes(PtNDArray tensor) {
        return JniUtils.getByteBuffer(tensor, true);
    }

    /** Returns libtorch's integer code for a dtype. */
    public static int dtypeCode(Precision precision) {
        return switch (precision) {
            case FLOAT32 -> 6;
            case BFLOAT16 -> 15;
        };
    }
}
