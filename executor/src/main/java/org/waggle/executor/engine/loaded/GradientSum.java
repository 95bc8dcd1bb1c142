package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.VectorDivision;
import org.waggle.executor.engine.VectorDivision.Duplicate;
import org.waggle.executor.engine.VectorDivision.Run;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * The flat float32 vector that a {@link GradientAccumulator} adds to, with a vector for each part of the model. It
 * starts at zero. Where several parts hold a weight, each adds to its own copy, and reading adds those up.
 */
public final class GradientSum implements AutoCloseable {
    private final PtNDManager manager;
    private final VectorDivision division;
    private final List<GradientMemory.Sum> parts = new ArrayList<>();
    private final long owner = DeviceValues.newOwner();
    private final AtomicInteger names;
    private boolean hasCopiesToAdd;

    /** Takes the settings of each part. */
    GradientSum(List<ComputeSettings> devices, VectorDivision division) {
        this.manager = TorchRuntime.instance().manager(devices.get(0).device());
        this.division = division;
        this.names = new AtomicInteger(devices.size());
        try {
            devices.forEach(device -> parts.add(GradientMemory.take(device, division.size(parts.size()))));
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    FlatVector values(int part) {
        return parts.get(part).values();
    }

    /** Returns the tensor manager for views of the vectors. The manager is closed with this sum. */
    PtNDManager manager() {
        return manager;
    }

    /** Must be called when a backward pass has added to the vectors of several parts. */
    synchronized void changed() {
        hasCopiesToAdd = true;
    }

    /** Returns the number of values. */
    public long size() {
        return division.size();
    }

    /** See {@link GradientAccumulator#slice}. */
    public FloatBuffer slice(long from, long to) {
        return onDevice(from, to).offHeap();
    }

    /** See {@link GradientAccumulator#pieces}. */
    public List<DeviceValues> pieces(long from, long to) {
        return settled(from, to).stream().flatMap(run -> pieces(run).stream()).toList();
    }

    /** See {@link GradientAccumulator#onDevice}. */
    public DeviceValues onDevice(long from, long to) {
        List<Run> runs = settled(from, to);
        int length = Math.toIntExact(to - from);
        if (runs.size() > 1) {
            return new DeviceValues(joined(runs, length), 0, length);
        }
        return runs.isEmpty()
                ? new DeviceValues(name(0), 0, 0)
                : pieces(runs.get(0)).get(0);
    }

    private DeviceValues.Name joined(List<Run> runs, int length) {
        ComputeSettings settings = parts.get(runs.get(0).part()).settings();
        FlatVector copy =
                new FlatVector(manager.newSubManager(settings.device()), settings.threads(), Precision.FLOAT32, length);
        runs.forEach(run -> copy.copy(run.from() - runs.get(0).from(), values(run.part()), run.offset(), run.length()));
        DeviceValues.Name name = new DeviceValues.Name(owner, names.getAndIncrement());
        DeviceValues.known(name, () -> copy);
        return name;
    }

    /** Moves what the copies of a weight hold to its original, and returns the originals in a range. */
    private synchronized List<Run> settled(long from, long to) {
        if (hasCopiesToAdd) {
            division.duplicates().forEach(this::move);
            hasCopiesToAdd = false;
        }
        return division.originals(from, to);
    }

    private void move(Duplicate duplicate) {
        List<DeviceValues> originals = pieces(duplicate.original());
        List<DeviceValues> copies = pieces(duplicate.copy());
        for (int i = 0; i < copies.size(); i++) {
            originals.get(i).add(copies.get(i));
            copies.get(i).zero();
        }
    }

    private List<DeviceValues> pieces(Run run) {
        return LongStream.iterate(0, at -> at < run.length(), at -> at + Integer.MAX_VALUE)
                .mapToObj(at -> new DeviceValues(
                        name(run.part()), run.offset() + at, (int) Math.min(Integer.MAX_VALUE, run.length() - at)))
                .toList();
    }

    private DeviceValues.Name name(int part) {
        DeviceValues.Name name = new DeviceValues.Name(owner, part);
        DeviceValues.known(name, () -> values(part));
        return name;
    }

    /** Zeroes the sum. */
    public void reset() {
        parts.forEach(part -> part.values().zero());
    }

    @Override
    public void close() {
        if (manager.isOpen()) {
            DeviceValues.forget(owner, vector -> {});
            manager.close();
            parts.forEach(GradientMemory::giveBack);
        }
    }
}
