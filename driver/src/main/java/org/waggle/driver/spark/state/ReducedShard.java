package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.Comparator;
import java.util.List;
import org.waggle.common.data.WeightedSums;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.engine.optimizer.ShardLoops;

/**
 * One shard of the gradient, summed over all lanes (data-parallel workers). The lanes' contributions are added in lane
 * order, regardless of their arrival order.
 *
 * @param partial the shard's summary for the driver
 */
public record ReducedShard(GradientValues held, Partial partial, StateVersion version) implements Serializable {
    /**
     * A shard's summary for the driver.
     *
     * @param squaredNorm sum of squares of the shard's values, added in order in float64
     * @param firstBad index in the shard of the first value that is NaN or infinite, -1 for none
     * @param sums the lanes' metrics
     */
    public record Partial(int index, double squaredNorm, int firstBad, WeightedSums sums) implements Serializable {}

    /** Wraps values that are already summed, and takes ownership of them. */
    public ReducedShard(GradientValues values, Partial partial) {
        this(values, partial, StateVersion.NONE);
    }

    /** Returns this sum as part of the version that it was computed from, which takes over its array. */
    ReducedShard in(StateVersion owner) {
        owner.adopt(held.floats().array());
        return new ReducedShard(held, partial, owner);
    }

    private Object writeReplace() {
        return ShardCodec.REDUCED.proxy(this);
    }

    /**
     * Adds the parts of one shard. Parts that came through a shuffle are consumed: the first one's memory holds the
     * sum.
     *
     * @param index partition of the state
     * @param length number of values
     * @param parts one part from each lane that had work
     */
    public static ReducedShard sum(int index, int length, List<GradientShard> parts) {
        List<GradientShard> ordered = ordered(parts);
        boolean inPlace = !ordered.isEmpty() && ordered.get(0).isWritable();
        FloatBuffer values = inPlace ? ordered.get(0).values() : FloatBuffer.allocate(length);
        double squares = ShardLoops.fastest()
                .addAndMeasure(
                        values,
                        ordered.stream()
                                .skip(inPlace ? 1 : 0)
                                .map(GradientShard::values)
                                .toList());
        ordered.stream().skip(1).forEach(GradientShard::release);
        return inHostMemory(index, values, squares, sums(ordered));
    }

    private static ReducedShard inHostMemory(int index, FloatBuffer values, double squares, WeightedSums sums) {
        // Squared floats cannot overflow a double, so the sum is finite exactly if all values are.
        int firstBad = Double.isFinite(squares) ? -1 : firstBad(values);
        return new ReducedShard(() -> values, new Partial(index, squares, firstBad, sums));
    }

    /**
     * Sums the parts on their devices, in place into one of them.
     *
     * @param parts one part from each lane that had work, at least one
     * @param gpu the GPU that holds the shard's state
     */
    static ReducedShard sumOnDevice(int index, List<GradientShard> parts, int gpu) {
        List<GradientShard> ordered = ordered(parts);
        DeviceValues sum = DeviceValues.sum(onDevices(ordered), gpu);
        DeviceValues.Measured measured = sum.measured();
        return new ReducedShard(sum, new Partial(index, measured.squares(), measured.firstBad(), sums(ordered)));
    }

    /**
     * Sums the parts on their GPUs, and downloads only the sum. The GPUs take the shards in turn, so that all their
     * links to the host are used. The result is bitwise that of {@link #sum}.
     */
    static ReducedShard sumAndDownload(int index, List<GradientShard> parts) {
        List<GradientShard> ordered = ordered(parts);
        List<DeviceValues> there = onDevices(ordered);
        FloatBuffer values =
                DeviceValues.sum(there, there.get(index % there.size()).gpu()).offHeap();
        return inHostMemory(index, values, ShardLoops.fastest().addAndMeasure(values, List.of()), sums(ordered));
    }

    private static List<DeviceValues> onDevices(List<GradientShard> parts) {
        return parts.stream().map(part -> (DeviceValues) part.held()).toList();
    }

    private static List<GradientShard> ordered(List<GradientShard> parts) {
        return parts.stream()
                .sorted(Comparator.comparingInt(GradientShard::lane))
                .toList();
    }

    private static WeightedSums sums(List<GradientShard> ordered) {
        WeightedSums sums = new WeightedSums();
        ordered.forEach(part -> sums.add(part.sums()));
        return sums;
    }

    private static int firstBad(FloatBuffer values) {
        for (int i = 0; i < values.limit(); i++) {
            if (!Float.isFinite(values.get(i))) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the gradient, positioned at its first value, [shard length]. It must not be modified. */
    public FloatBuffer values() {
        return held().floats().duplicate();
    }

    /** Returns the gradient without copying it from its device. */
    @Override
    public GradientValues held() {
        version.holdForTask();
        return held;
    }
}
