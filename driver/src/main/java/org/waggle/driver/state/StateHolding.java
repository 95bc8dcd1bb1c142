package org.waggle.driver.state;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.executor.engine.DeviceShard;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.optimizer.AdamW;
import org.waggle.executor.optimizer.GradientValues;
import org.waggle.executor.optimizer.OptimizerShard;
import org.waggle.executor.optimizer.TrainedShard;

/** How a session holds the trainer's state from one update to the next. */
public sealed interface StateHolding extends Serializable {
    /**
     * In the memory of whoever runs the session's tasks.
     *
     * @param transport how gradients travel
     */
    static StateHolding inMemory(JavaSparkContext spark, GradientTransport transport) {
        boolean runsTasksOnce = spark.isLocal() && !spark.master().contains(",");
        return runsTasksOnce ? new InOneProcess(transport) : new OnExecutors();
    }

    /** A shard, however it was made, as it is held from now on. */
    default StateShard hold(StateShard shard) {
        return shard;
    }

    /** Weights and moments for the next version of a shard, to be changed in place. */
    TrainedShard next(StateShard shard);

    /** Returns a shard's weights and moments after one update. */
    default TrainedShard updated(StateShard shard, AdamW optimizer, GradientValues gradient, AdamW.Update update) {
        TrainedShard values = next(shard);
        values.update(optimizer, gradient, update);
        return values;
    }

    /** The weights of a shard for computing in a type. */
    WeightShard weights(StateShard shard, Precision precision);

    /** How the parts of one gradient come to who adds them. */
    Handover handover();

    /**
     * Returns a lane's gradient from {@code from} to {@code to}, exclusive. It stays on its device until it is read:
     * the shuffle collects all shards before it writes the first, so copies would put the whole gradient in host
     * memory.
     */
    default GradientValues gradient(GradientAccumulator lane, long from, long to) {
        return lane.onDevice(from, to);
    }

    /** Adds the parts of one shard; see {@link ReducedShard#sum}. */
    default ReducedShard sum(int index, int length, List<GradientShard> parts) {
        return ReducedShard.sum(index, length, parts);
    }

    /** Frees what a garbage collector doesn't, at the end of the session. */
    default void free() {}

    /**
     * In a single process that runs a task once: an old version is of no use, and nothing has to travel (decisions
     * 0018, 0032).
     *
     * @param transport how gradients would travel; what rounds them is done here, too
     */
    record InOneProcess(GradientTransport transport) implements StateHolding {
        @Override
        public OptimizerShard next(StateShard shard) {
            return shard.take();
        }

        @Override
        public WeightShard weights(StateShard shard, Precision precision) {
            return shard.view(precision);
        }

        @Override
        public Handover handover() {
            return transport == GradientTransport.FLOAT32 ? Handover.begin() : Handover.TRAVELLING;
        }

        /** Parts that are handed over are summed in place, outside the heap. */
        @Override
        public GradientValues gradient(GradientAccumulator lane, long from, long to) {
            if (transport != GradientTransport.FLOAT32) {
                return StateHolding.super.gradient(lane, from, to);
            }
            FloatBuffer values = lane.slice(from, to);
            return () -> values;
        }
    }

    /**
     * In such a process where it computes: nothing comes down but for a checkpoint (decision 0047).
     *
     * @param place the GPU
     */
    record OnDevice(DeviceShard.Place place) implements StateHolding {
        @Override
        public StateShard hold(StateShard shard) {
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

        /** Kryo writes the values themselves: so a shard that Spark had on a disk meanwhile goes back to its place. */
        private DeviceShard held(StateShard shard) {
            return shard.held() instanceof DeviceShard there ? there : place.hold(shard.index(), shard.values());
        }

        @Override
        public Handover handover() {
            return Handover.begin();
        }

        /** A node without work has no parts, and no use for their sum. */
        @Override
        public ReducedShard sum(int index, int length, List<GradientShard> parts) {
            return parts.isEmpty() ? ReducedShard.sum(index, length, parts) : ReducedShard.sumOnDevice(index, parts);
        }

        @Override
        public void free() {
            place.free();
        }
    }

    /** On executors, any of which may be lost: versions are immutable, so that Spark can make them again. */
    record OnExecutors() implements StateHolding {
        @Override
        public OptimizerShard next(StateShard shard) {
            return shard.values().copy();
        }

        @Override
        public OptimizerShard updated(StateShard shard, AdamW optimizer, GradientValues gradient, AdamW.Update update) {
            return optimizer.update(shard.values(), gradient.floats(), update);
        }

        @Override
        public WeightShard weights(StateShard shard, Precision precision) {
            return shard.weights(precision);
        }

        @Override
        public Handover handover() {
            return Handover.TRAVELLING;
        }
    }
}
