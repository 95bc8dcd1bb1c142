package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.DeviceShard;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.engine.optimizer.OptimizerShard;
import org.waggle.executor.engine.optimizer.TrainedShard;

/** A strategy for storing the training state between updates. */
public sealed interface StateStorage extends Serializable {
    /**
     * Returns whether the state stays on the heap without being counted against Spark's storage memory.
     *
     * @param parameters trained parameters of all nodes
     * @param referenceBytes size of their reference policies
     */
    default boolean isUncounted(long parameters, long referenceBytes) {
        return false;
    }

    /** Returns a shard's weights with zero moments. Like {@link #updated}, it may consume the given shard. */
    default StateShard withoutMoments(StateShard shard) {
        OptimizerShard values = shard.values();
        return StateShard.fresh(shard.index(), values.start(), values.weights());
    }

    /** Moves a newly created shard of a version to where this strategy stores it. */
    default StateShard hold(StateShard shard, StateVersion version) {
        return shard;
    }

    /**
     * Returns the weights and optimizer moments that the caller may modify in place to produce the shard's next
     * version.
     */
    TrainedShard next(StateShard shard);

    /** Returns a shard's weights and moments after one update. */
    default TrainedShard updated(StateShard shard, AdamW optimizer, GradientValues gradient, AdamW.Update update) {
        TrainedShard values = next(shard);
        values.update(optimizer, gradient, update);
        return values;
    }

    /** Returns a shard's weights in the given compute precision. */
    WeightShard weights(StateShard shard, Precision precision);

    /** Returns whether the tasks that sum a gradient take the lanes' parts by reference. */
    boolean passesByReference();

    /**
     * Returns a lane's gradient from {@code from} to {@code to}, exclusive. It stays on its device until it is read:
     * the shuffle collects all shards before it writes the first, so copies would put the whole gradient in host
     * memory.
     */
    default GradientValues gradient(GradientAccumulator lane, long from, long to) {
        return lane.onDevice(from, to);
    }

    /**
     * Adds the parts of one shard; see {@link ReducedShard#sum}.
     *
     * @param version the one whose gradient this is
     */
    ReducedShard sum(int index, int length, List<GradientShard> parts, StateVersion version);

    /** Frees memory that is not garbage-collected, at the end of the session. Runs where the tasks do. */
    default void free() {}

    /**
     * Updates in place, in the only process that runs tasks. There, old versions are never needed and the state need
     * not be serialized (docs/internals/decisions/state.md).
     *
     * @param lentBytes the bytes per parameter of an update's lent gradients; 0 to pass them by reference
     * @param roomBytes the heap that is left for the state
     */
    record InOneProcess(int lentBytes, long roomBytes) implements StateStorage {
        /** The share of the room below which the state fits Spark's storage memory, however often it is counted. */
        private static final double SMALL = 0.1;

        /** The share of the room above which the garbage collector would lack space. */
        private static final double FULL = 0.8;

        /**
         * Spark counts a shared array again in each block: the weights' view beside the state, and both in two
         * versions. It would thus spill a state that fills a quarter of the heap. One that really exceeds the heap must
         * spill.
         */
        @Override
        public boolean isUncounted(long parameters, long referenceBytes) {
            // Master weights and two moments, and any gradients that are copied to the heap, with their sum.
            int perParameter = 3 * Float.BYTES + (passesByReference() ? 0 : lentBytes + Float.BYTES);
            double bytes = (double) parameters * perParameter + referenceBytes;
            return bytes > SMALL * roomBytes && bytes <= FULL * roomBytes;
        }

        /** Clears the moments in place. New ones would lie beside the old until every shard has them. */
        @Override
        public StateShard withoutMoments(StateShard shard) {
            OptimizerShard values = shard.take();
            Arrays.fill(values.firstMoment(), 0);
            Arrays.fill(values.secondMoment(), 0);
            return new StateShard(shard.index(), 0, values);
        }

        @Override
        public OptimizerShard next(StateShard shard) {
            return shard.take();
        }

        @Override
        public WeightShard weights(StateShard shard, Precision precision) {
            return shard.view(precision);
        }

        @Override
        public boolean passesByReference() {
            return lentBytes == 0;
        }

        /**
         * Returns a range of a lane's gradient. Float32 parts are passed by reference and summed in place, outside the
         * heap or on the GPUs.
         */
        @Override
        public GradientValues gradient(GradientAccumulator lane, long from, long to) {
            DeviceValues there = lane.onDevice(from, to);
            if (!passesByReference() || there.gpu() >= 0) {
                return there;
            }
            FloatBuffer values = lane.slice(from, to);
            return () -> values;
        }

        @Override
        public ReducedShard sum(int index, int length, List<GradientShard> parts, StateVersion version) {
            if (!passesByReference()) {
                return ReducedShard.sum(index, length, parts).in(version);
            }
            return !parts.isEmpty() && parts.get(0).held() instanceof DeviceValues
                    ? ReducedShard.sumAndDownload(index, parts)
                    : ReducedShard.sum(index, length, parts);
        }
    }

    /**
     * Keeps the state on the GPUs of the only process that runs tasks. It is copied to the host only for checkpoints
     * (docs/internals/decisions/state.md).
     *
     * @param place the GPUs, which take the shards in turn
     */
    record OnDevice(DeviceShard.Place place) implements StateStorage {
        @Override
        public StateShard hold(StateShard shard, StateVersion version) {
            return new StateShard(shard.index(), shard.updates(), held(shard));
        }

        @Override
        public TrainedShard next(StateShard shard) {
            shard.giveAway();
            return held(shard);
        }

        @Override
        public WeightShard weights(StateShard shard, Precision precision) {
            DeviceShard held = held(shard);
            return new WeightShard.OnDevice(precision, shard.index(), held.start(), held.weights());
        }

        /**
         * Returns the shard on the GPU. Kryo serializes the values, so a shard that Spark spilled to disk is uploaded
         * again.
         */
        private DeviceShard held(StateShard shard) {
            return shard.held() instanceof DeviceShard there ? there : place.hold(shard.index(), shard.values());
        }

        @Override
        public boolean passesByReference() {
            return true;
        }

        /**
         * Sums the parts on the GPUs. A node with an empty batch has no parts, and gets a sum on the host that is never
         * read.
         */
        @Override
        public ReducedShard sum(int index, int length, List<GradientShard> parts, StateVersion version) {
            return parts.isEmpty()
                    ? ReducedShard.sum(index, length, parts)
                    : ReducedShard.sumOnDevice(index, parts, place.gpu(index));
        }

        @Override
        public void free() {
            place.free();
        }
    }

    /**
     * Keeps the state on executors, which may be lost. Versions are immutable, so that Spark can retry tasks, but each
     * reuses the arrays of the last but one.
     */
    record OnExecutors() implements StateStorage {
        @Override
        public StateShard hold(StateShard shard, StateVersion version) {
            return shard.in(version);
        }

        @Override
        public OptimizerShard next(StateShard shard) {
            return shard.values().copy();
        }

        @Override
        public OptimizerShard updated(StateShard shard, AdamW optimizer, GradientValues gradient, AdamW.Update update) {
            OptimizerShard values = shard.values();
            shard.version().retireEarlier();
            int length = values.weights().length;
            OptimizerShard next = new OptimizerShard(
                    values.start(), ArrayPool.floats(length), ArrayPool.floats(length), ArrayPool.floats(length));
            optimizer.updateInto(next, values, gradient.floats(), update);
            return next;
        }

        @Override
        public WeightShard weights(StateShard shard, Precision precision) {
            return shard.weights(precision);
        }

        @Override
        public boolean passesByReference() {
            return false;
        }

        @Override
        public ReducedShard sum(int index, int length, List<GradientShard> parts, StateVersion version) {
            return ReducedShard.sum(index, length, parts).in(version);
        }
    }
}
