package org.waggle.executor.engine;

import ai.djl.Device;
import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.engine.optimizer.OptimizerShard;
import org.waggle.executor.engine.optimizer.TrainedShard;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * A shard of a model's weights and AdamW moments, held on the compute device.
 *
 * @param start index of its first element in the model's flat vector
 * @param weights [elements]
 * @param firstMoment moving average of the gradient, [elements]
 * @param secondMoment moving average of the squared gradient, [elements]
 * @param arithmetic how a GPU updates it
 */
public record DeviceShard(
        long start, DeviceValues weights, DeviceValues firstMoment, DeviceValues secondMoment, Arithmetic arithmetic)
        implements TrainedShard {
    private static final int PARTS = 3;

    /** The operations of an update on a GPU. The two kinds round differently. */
    public enum Arithmetic {
        /** One kernel, which moves the fewest bytes. */
        FUSED,
        /** The operations of {@link AdamW}, with bitwise the same result. A CPU always uses these. */
        AS_ON_HOST
    }

    /**
     * The devices and owner of a set of shards.
     *
     * @param owner id from {@link DeviceValues#newOwner}, under which they are freed
     * @param gpus GPU indices, which take the shards in turn; negative for the CPU, which tests use
     * @param threads libtorch threads per call
     */
    public record Place(long owner, List<Integer> gpus, int threads, Arithmetic arithmetic) implements Serializable {
        public Place {
            gpus = List.copyOf(gpus);
        }

        /** Creates a place on one device, with fused updates if that is a GPU. */
        public Place(long owner, int gpu, int threads) {
            this(owner, List.of(gpu), threads, Arithmetic.FUSED);
        }

        /** Returns the device of the shard with this number. */
        public int gpu(int number) {
            return gpus.get(number % gpus.size());
        }

        /** Copies a shard to its device, reusing the memory of any earlier shard with the same number. */
        public DeviceShard hold(int number, OptimizerShard values) {
            return new DeviceShard(
                    values.start(),
                    hold(number, 0, values.weights()),
                    hold(number, 1, values.firstMoment()),
                    hold(number, 2, values.secondMoment()),
                    arithmetic);
        }

        private DeviceValues hold(int number, int part, float[] values) {
            DeviceValues.Name name = new DeviceValues.Name(owner, number * PARTS + part);
            DeviceValues.known(name, () -> vector(gpu(number), values.length)).write(values);
            return new DeviceValues(name, 0, values.length);
        }

        private FlatVector vector(int gpu, int length) {
            PtNDManager manager = TorchRuntime.instance().manager(gpu < 0 ? Device.cpu() : Device.gpu(gpu));
            return new FlatVector(manager, threads, Precision.FLOAT32, length);
        }

        /** Frees all shards. */
        public void free() {
            DeviceValues.forget(owner, FlatVector::free);
        }
    }

    @Override
    public OptimizerShard onHeap() {
        return new OptimizerShard(start, weights.copy(), firstMoment.copy(), secondMoment.copy());
    }

    @Override
    public void update(AdamW optimizer, GradientValues gradient, AdamW.Update update) {
        FlatVector flat = weights.flat();
        try (PtNDManager scope = flat.scope();
                TorchArguments arguments = new TorchArguments()) {
            arguments
                    .tensor(weights.tensor(scope))
                    .tensor(firstMoment.tensor(scope))
                    .tensor(secondMoment.tensor(scope))
                    .source(tensor(gradient, scope), scope.getDevice())
                    .tensor(decaying(optimizer.decaying(), scope))
                    .tensor(numbers(optimizer.settings(), update, scope));
            flat.run("update", arguments);
        }
    }

    /** Returns the gradient as a device tensor; it is copied if Spark has spilled it to disk. */
    private static PtNDArray tensor(GradientValues gradient, PtNDManager scope) {
        if (gradient instanceof DeviceValues there) {
            return there.tensor(scope);
        }
        FloatBuffer values = gradient.floats();
        PtNDArray copy = Tensors.empty(scope, DataType.FLOAT32, values.remaining());
        Tensors.floats(copy).put(values);
        return copy.toDevice(scope.getDevice(), false);
    }

    private PtNDArray decaying(List<FlatRange> ranges, PtNDManager scope) {
        long[] places = ranges.stream()
                .flatMapToLong(range -> LongStream.of(range.from() - start, range.to() - start))
                .toArray();
        return Tensors.longs(scope, places, ranges.size(), 2);
    }

    private PtNDArray numbers(OptimizerRecipe settings, AdamW.Update update, PtNDManager scope) {
        return Tensors.doubles(
                scope,
                update.number(),
                update.learningRate(),
                update.gradientScale(),
                settings.weightDecay(),
                settings.beta1(),
                settings.beta2(),
                settings.epsilon(),
                update.beforeHead(start, weights.length()),
                update.headRate(),
                arithmetic == Arithmetic.FUSED ? 1 : 0);
    }
}
