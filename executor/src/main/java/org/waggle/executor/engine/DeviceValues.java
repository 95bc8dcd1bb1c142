package org.waggle.executor.engine;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.io.Serializable;
import java.nio.DoubleBuffer;
import java.nio.FloatBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.waggle.executor.optimizer.GradientValues;

/**
 * Float32 values in libtorch's memory, where they are computed with: a run of a vector that is known by its name. So
 * what Spark keeps, measures and writes of them is small, and whoever made the vector frees it.
 *
 * @param vector its name in this process
 * @param from place of the first value in the vector
 * @param length number of values
 */
public record DeviceValues(Name vector, long from, int length) implements GradientValues, Serializable {
    private static final AtomicLong OWNERS = new AtomicLong();
    private static final Map<Name, FlatVector> VECTORS = new ConcurrentHashMap<>();

    /**
     * Name of a vector.
     *
     * @param owner who frees it, by a number from {@link #newOwner}
     * @param number tells it from others of the same owner
     */
    record Name(long owner, int number) implements Serializable {}

    /**
     * What the driver has to know of a gradient.
     *
     * @param squares sum of squares, in float64
     * @param firstBad place of the first value that is NaN or infinite, -1 for none
     */
    public record Measured(double squares, int firstBad) {}

    /** A number that no other owner in this process has. */
    public static long newOwner() {
        return OWNERS.incrementAndGet();
    }

    /** The vector of a name; it is found by that until it is forgotten. */
    static FlatVector known(Name name, Supplier<FlatVector> vector) {
        return VECTORS.computeIfAbsent(name, none -> vector.get());
    }

    /** Forgets the vectors of an owner, and gives each to whoever frees it. */
    static void forget(long owner, Consumer<FlatVector> vectors) {
        VECTORS.keySet().stream()
                .filter(name -> name.owner() == owner)
                .map(VECTORS::remove)
                .forEach(vectors);
    }

    FlatVector flat() {
        return Objects.requireNonNull(VECTORS.get(vector), "Values on a device were freed");
    }

    /** The values themselves, as long as their vector lives. */
    PtNDArray tensor(PtNDManager scope) {
        return flat().piece(from, length, scope);
    }

    /** A copy in an array. */
    public float[] copy() {
        float[] values = new float[length];
        flat().read(from, values);
        return values;
    }

    /** Returns the vector's own memory on the CPU. From a GPU, each call makes a copy that only its caller holds. */
    @Override
    public FloatBuffer floats() {
        return flat().tensor().getDevice().isGpu() ? FloatBuffer.wrap(copy()) : flat().slice(from, from + length);
    }

    /** Adds others to these, value by value. */
    public void add(DeviceValues others) {
        try (PtNDManager scope = flat().scope();
                TorchArguments arguments = new TorchArguments()) {
            flat().run("add", arguments.tensor(tensor(scope)).tensor(others.tensor(scope)));
        }
    }

    /** Looks through all values. */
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
