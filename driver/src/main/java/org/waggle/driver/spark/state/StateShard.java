package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.optimizer.OptimizerShard;
import org.waggle.executor.engine.optimizer.TrainedShard;

/**
 * One shard of the training state: float32 master weights and their optimizer moments. Immutable, unless a caller takes
 * ownership to update it in place.
 */
public final class StateShard implements Serializable {
    private final int index;
    private final long updates;
    private final TrainedShard held;
    private final StateVersion version;
    private transient boolean taken;

    /**
     * Creates a shard.
     *
     * @param index partition of the state, counted over all nodes
     * @param updates number of updates accumulated in the moments
     * @param values weights and moments, which the caller must no longer modify
     */
    public StateShard(int index, long updates, TrainedShard values) {
        this(index, updates, values, StateVersion.NONE);
    }

    private StateShard(int index, long updates, TrainedShard values, StateVersion version) {
        this.version = version;
        this.index = index;
        this.updates = updates;
        this.held = values;
    }

    /** Serializes a shard on the heap through its codec, and a shard on a device as only a handle. */
    private Object writeReplace() {
        return held instanceof OptimizerShard ? ShardCodec.STATE.proxy(this) : this;
    }

    /** Returns a shard with these weights and zero moments, for the start of a phase. */
    public static StateShard fresh(int index, long start, float[] weights) {
        return new StateShard(index, 0, OptimizerShard.fresh(start, weights));
    }

    /** Returns this shard as part of a version, which takes over its arrays. No other version may share them. */
    StateShard in(StateVersion owner) {
        OptimizerShard values = values();
        List.of(values.weights(), values.firstMoment(), values.secondMoment()).forEach(owner::adopt);
        return new StateShard(index, updates, values, owner);
    }

    StateVersion version() {
        return version;
    }

    /** Returns the weights in the given compute precision. In float32, they share the master weights' array. */
    public WeightShard weights(Precision precision) {
        OptimizerShard values = values();
        WeightShard weights = WeightShard.of(precision, index, values.start(), values.weights());
        if (weights instanceof WeightShard.Half rounded) {
            version.adopt(rounded.bytes());
        }
        return weights;
    }

    /** Returns a view of the master weights in the given precision, without copying them. */
    public WeightShard view(Precision precision) {
        OptimizerShard values = values();
        return WeightShard.view(precision, index, values.start(), values.weights());
    }

    /** Returns this shard's partition index in the training state's RDD, counted over all swarm nodes. */
    public int index() {
        return index;
    }

    /** Returns the number of updates accumulated in the moments. */
    public long updates() {
        return updates;
    }

    /**
     * Transfers ownership of the weights and moments to the caller, for an in-place update.
     *
     * @throws LostStateException if they were already taken, since they may be partly updated
     */
    public OptimizerShard take() {
        giveAway();
        return values();
    }

    /** Transfers ownership of the weights and moments to the caller like {@link #take}, but does not return them. */
    synchronized void giveAway() {
        if (taken) {
            throw InPlaceWork.lost("Cannot update shard %d again: it was already updated in place".formatted(index));
        }
        InPlaceWork.begin();
        taken = true;
    }

    /** Returns the weights and moments, which must not be changed. In a task, they are valid until it ends. */
    public OptimizerShard values() {
        version.holdForTask();
        return held.onHeap();
    }

    /** Returns the weights and moments without copying them from their device. */
    TrainedShard held() {
        return held;
    }
}
