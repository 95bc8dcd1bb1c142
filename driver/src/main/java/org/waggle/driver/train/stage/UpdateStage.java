package org.waggle.driver.train.stage;

import java.nio.FloatBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.function.FlatMapFunction2;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.data.Precision;
import org.waggle.driver.spark.Actions;
import org.waggle.driver.spark.DetachedRdd;
import org.waggle.driver.spark.LentWeightsRdd;
import org.waggle.driver.spark.TransferTime;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ReducedShard;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.spark.state.StateVersion;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.engine.optimizer.OptimizerShard;

/**
 * Zips each gradient shard with its state shard and applies AdamW. The old version is released only after the new one
 * is materialized.
 */
public record UpdateStage(RunContext context) {
    private static final String CHECKPOINT_ALL = "spark.checkpoint.checkpointAllMarkedAncestors";

    /** Computes the next version of all policies, waits for it, and releases the old one. */
    public Policies run(ShardUpdate update, GradientStage.Gradient gradient, Policies policies) {
        context.stop().commit();
        StateStorage stateStorage = context.storageStrategy();
        TransferTime time = new TransferTime(context.spark());
        FlatMapFunction2<Iterator<ReducedShard>, Iterator<StateShard>, StateShard> step = (reduced, state) -> {
            time.untilTaskEnds();
            return List.of(update.apply(state.next(), stateStorage, GradientStage.Gradient.sumIn(reduced)))
                    .iterator();
        };
        Policies next = replace(policies, gradient.shards().zipPartitions(policies.optimizer(), step));
        gradient.spent();
        return next;
    }

    /** Computes a copy of the weights after a step of plain gradient descent. The policies stay as they are. */
    public Trial trial(double learningRate, GradientStage.Gradient gradient, Policies policies) {
        List<Precision> precisions = context.precisions();
        ShardLayout layout = context.shardLayout();
        FlatMapFunction2<Iterator<ReducedShard>, Iterator<StateShard>, WeightShard> step = (reduced, state) -> {
            StateShard shard = state.next();
            OptimizerShard values = shard.values();
            FloatBuffer slopes = GradientStage.Gradient.sumIn(reduced).values();
            float[] moved = values.weights().clone();
            for (int i = 0; i < moved.length; i++) {
                moved[i] -= (float) (learningRate * slopes.get(i));
            }
            return List.of(WeightShard.of(
                            precisions.get(layout.node(shard.index())), shard.index(), values.start(), moved))
                    .iterator();
        };
        JavaRDD<WeightShard> weights = Transfers.persist(
                gradient.shards().zipPartitions(policies.optimizer(), step), StorageLevel.MEMORY_AND_DISK());
        Actions.compute(context.taskResources().withoutGpu(weights));
        gradient.spent();
        return new Trial(new Policies(
                policies.version(), policies.momentUpdates(), weights, policies.optimizer(), policies.reference()));
    }

    /** Policies with temporary weights, which Spark keeps until this is closed. */
    public record Trial(Policies policies) implements AutoCloseable {
        @Override
        public void close() {
            Transfers.unpersist(policies.weights(), false);
        }
    }

    /**
     * Sets each given critic's bias, which is its node's last weight, and releases the old state. This is not an
     * optimizer update, so the version and the moments are unchanged.
     *
     * @param biases the new biases by node index; usually empty
     */
    public Policies withValueBiases(Map<Integer, Float> biases, Policies policies) {
        if (biases.isEmpty()) {
            return policies;
        }
        context.stop().commit();
        ShardLayout layout = context.shardLayout();
        JavaRDD<StateShard> state = policies.optimizer().map(shard -> {
            int node = layout.node(shard.index());
            long last = layout.parameters()[node] - 1 - layout.from(shard.index());
            Float bias = biases.get(node);
            if (bias == null || last < 0 || last >= layout.length(shard.index())) {
                return shard;
            }
            OptimizerShard values = shard.values().copy();
            values.weights()[(int) last] = bias;
            return new StateShard(shard.index(), shard.updates(), values);
        });
        Policies next =
                keep(policies.version(), policies.momentUpdates(), state).withReference(policies.reference());
        release(policies);
        return next;
    }

    /** Persists the given state as the next version, and releases the old one. */
    private Policies replace(Policies old, JavaRDD<StateShard> state) {
        Policies next = keep(old.version() + 1, old.momentUpdates() + 1, state).withReference(old.reference());
        release(old);
        return next;
    }

    /**
     * Materializes and persists a version of the policies. The optimizer state's lineage is truncated. The compute
     * weights get one replica, because they can be derived from that state.
     */
    public Policies keep(long version, long momentUpdates, JavaRDD<StateShard> made) {
        StateStorage stateStorage = context.storageStrategy();
        StateVersion owner = context.version(version);
        JavaRDD<StateShard> state = persist(made.map(shard -> stateStorage.hold(shard, owner)), context.stateStorage());
        List<Precision> precisions = context.precisions();
        ShardLayout layout = context.shardLayout();
        JavaRDD<WeightShard> weights = persist(
                DetachedRdd.of(state)
                        .map(shard -> stateStorage.weights(shard, precisions.get(layout.node(shard.index())))),
                StorageLevel.MEMORY_AND_DISK());
        state.rdd().localCheckpoint();
        context.spark().setLocalProperty(CHECKPOINT_ALL, "true");
        return new Policies(version, momentUpdates, computed(weights, owner), state, java.util.Optional.empty());
    }

    private <T> JavaRDD<T> persist(JavaRDD<T> shards, StorageLevel level) {
        long[] parameters = context.shardLayout().parameters();
        List<Precision> precisions = context.precisions();
        boolean hasReference = context.recipe().copiesPolicyAsReference();
        long weightBytes = IntStream.range(0, parameters.length)
                .mapToLong(node -> parameters[node] * precisions.get(node).bytes())
                .sum();
        return context.storageStrategy().isUncounted(LongStream.of(parameters).sum(), hasReference ? weightBytes : 0)
                ? Transfers.persistUncounted(shards)
                : Transfers.persist(shards, level);
    }

    /**
     * Computes persisted weights, and returns them as lanes gather them. Unpersist the result, not the argument.
     *
     * @param owner the version that owns their arrays
     */
    JavaRDD<WeightShard> computed(JavaRDD<WeightShard> weights, StateVersion owner) {
        if (context.storageStrategy() instanceof StateStorage.OnExecutors) {
            return LentWeightsRdd.compute(weights, owner, context.taskResources()::withoutGpu);
        }
        Actions.compute(context.taskResources().withoutGpu(weights));
        return weights;
    }

    /** Unpersists a version of the training state that is no longer needed. */
    public void release(Policies old) {
        Transfers.unpersist(old.weights(), true);
        Transfers.unpersist(old.optimizer(), true);
    }
}
