package org.waggle.executor.engine;

import ai.djl.Device;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.DoubleBuffer;
import java.nio.FloatBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * A handle to a range of a named float32 vector in libtorch's memory, on the compute device. Spark caches, sizes and
 * serializes only this small handle. The vector's creator frees it.
 *
 * @param vector the vector's name in this process
 * @param from index of the first value in the vector
 * @param length number of values
 */
public record DeviceValues(Name vector, long from, int length) implements GradientValues, Serializable {
    /** Starts anywhere, since an executor also holds vectors under ids from its driver. */
    private static final AtomicLong OWNERS = new AtomicLong(new SecureRandom().nextLong());

    private static final Map<Name, FlatVector> VECTORS = new ConcurrentHashMap<>();

    /**
     * Identifies a vector.
     *
     * @param owner id from {@link #newOwner}, under which it is freed
     * @param number distinguishes the vectors of one owner
     */
    public record Name(long owner, int number) implements Serializable {}

    /**
     * The gradient statistics that the driver needs.
     *
     * @param squares sum of squares, in float64
     * @param firstBad index of the first value that is NaN or infinite, -1 for none
     */
    public record Measured(double squares, int firstBad) {}

    /** Returns an owner id that is unique among the processes of a session. */
    public static long newOwner() {
        return OWNERS.incrementAndGet();
    }

    /** Returns the vector registered under a name, creating and registering it if absent. */
    public static FlatVector known(Name name, Supplier<FlatVector> vector) {
        return VECTORS.computeIfAbsent(name, none -> vector.get());
    }

    /** Unregisters an owner's vectors, and passes each to a callback that can free it. */
    public static void forget(long owner, Consumer<FlatVector> vectors) {
        VECTORS.keySet().stream()
                .filter(name -> name.owner() == owner)
                .map(VECTORS::remove)
                .forEach(vectors);
    }

    FlatVector flat() {
        return Objects.requireNonNull(VECTORS.get(vector), "Values on a device were freed");
    }

    /** Returns a view of the values, valid until the vector is freed. */
    PtNDArray tensor(PtNDManager scope) {
        return flat().piece(from, length, scope);
    }

    /** Copies the values to a new array. */
    public float[] copy() {
        FloatBuffer values = FloatBuffer.allocate(length);
        read(values::put);
        return values.array();
    }

    /** Returns the vector's own memory on the CPU. From a GPU, each call makes a copy that only its caller holds. */
    @Override
    public FloatBuffer floats() {
        return gpu() >= 0 ? FloatBuffer.wrap(copy()) : offHeap();
    }

    /** Returns the values in host memory outside the heap, valid until the vector is freed. */
    public FloatBuffer offHeap() {
        return flat().slice(from, from + length);
    }

    /** Returns the vector's own memory on the CPU, in native byte order. It is valid until the vector is freed. */
    public ByteBuffer bytes() {
        if (length == 0) {
            return ByteBuffer.allocate(0);
        }
        try (PtNDManager scope = flat().scope()) {
            return Tensors.bytes(tensor(scope));
        }
    }

    /** Passes the values to a reader in consecutive pieces, each of which is valid only during its call. */
    public void read(Consumer<FloatBuffer> reader) {
        flat().read(from, length, reader);
    }

    /** Sets these values to 0, in place. */
    public void zero() {
        try (PtNDManager scope = flat().scope();
                TorchArguments arguments = new TorchArguments()) {
            flat().run("zero", arguments.tensor(tensor(scope)));
        }
    }

    /** Adds other values, from any device, to these, elementwise and in place. */
    public void add(DeviceValues others) {
        try (PtNDManager scope = flat().scope();
                TorchArguments arguments = new TorchArguments()) {
            flat().run("add", arguments.tensor(tensor(scope)).source(others.tensor(scope), scope.getDevice()));
        }
    }

    /**
     * Adds equally long parts in their order, and returns the one that holds the sum; the others are overwritten or
     * stale. No device needs memory beyond its own parts, and each part but one crosses between devices at most once.
     *
     * @param gpu the GPU on which the sum should end up, which it does if a part is there
     */
    public static DeviceValues sum(List<DeviceValues> parts, int gpu) {
        DeviceValues sum = parts.get(0);
        for (DeviceValues part : parts.subList(1, parts.size())) {
            if (sum.gpu() == gpu) {
                sum.add(part);
            } else {
                // Addition is commutative to the bit, so the sum can move on to the next part's device.
                part.add(sum);
                sum = part;
            }
        }
        return sum;
    }

    /** Returns the index of the GPU that holds the values; -1 for the CPU. */
    public int gpu() {
        Device device = flat().tensor().getDevice();
        return device.isGpu() ? device.getDeviceId() : -1;
    }

    /** Computes the sum of squares and finds the first non-finite value. */
    public Measured measured() {
        try (PtNDManager scope = flat().scope();
                TorchArguments arguments = new TorchArguments()) {
            PtNDArray out = Tensors.doubles(scope, 0, 0);
            flat().run("measure", arguments.tensor(tensor(scope)).tensor(out));
            DoubleBuffer measured = Tensors.bytes(out).asDoubleBuffer();
            return new Measured(measured.get(0), (int) measured.get(1));
        }
    }
}
