package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.runtime.TorchRuntime;

/** The flat float32 vector that a {@link GradientAccumulator} adds to. It starts at zero. */
public final class GradientSum implements AutoCloseable {
    private final PtNDManager manager;
    private final GradientMemory.Sum sum;
    private final DeviceValues.Name name = new DeviceValues.Name(DeviceValues.newOwner(), 0);

    GradientSum(ComputeSettings settings, long size) {
        this.manager = TorchRuntime.instance().manager(settings.device());
        this.sum = GradientMemory.take(settings, size);
    }

    FlatVector values() {
        return sum.values();
    }

    /** Returns the tensor manager for views of the vector. The manager is closed with this sum. */
    PtNDManager manager() {
        return manager;
    }

    /** Returns the number of values. */
    public long size() {
        return sum.size();
    }

    /** See {@link GradientAccumulator#slice}. */
    public FloatBuffer slice(long from, long to) {
        return sum.values().slice(from, to);
    }

    /** See {@link GradientAccumulator#onDevice}. */
    public DeviceValues onDevice(long from, long to) {
        DeviceValues.known(name, sum::values);
        return new DeviceValues(name, from, Math.toIntExact(to - from));
    }

    /** Zeroes the sum. */
    public void reset() {
        sum.values().zero();
    }

    @Override
    public void close() {
        if (manager.isOpen()) {
            DeviceValues.forget(name.owner(), vector -> {});
            manager.close();
            GradientMemory.giveBack(sum);
        }
    }
}
