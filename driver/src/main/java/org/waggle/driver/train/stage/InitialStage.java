package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.data.Precision;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.StateVersion;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.model.policy.InitialWeights;

/** Creates the initial training state of a run or phase, each shard on the executor that will store it. */
public record InitialStage(RunContext context, UpdateStage updateStage) {

    /** Creates policies at version 0 with these weights and fresh optimizer state. */
    public Policies fresh(List<InitialWeights> weights) {
        return fresh(weights, 0);
    }

    /**
     * Creates policies with these weights and fresh optimizer state.
     *
     * @param version number of updates in earlier parts of the run
     */
    public Policies fresh(List<InitialWeights> weights, long version) {
        context.describe("initial weights");
        return updateStage.keep(version, 0, shards(weights, StateShard::fresh));
    }

    /** Makes a shard from its index, its offset in its node's vector, and its weights. */
    interface ShardFactory<T> extends Serializable {
        T of(int shard, long start, float[] weights);
    }

    /** Returns an RDD whose tasks each read one shard of their node's weights. */
    <T> JavaRDD<T> shards(List<InitialWeights> weights, ShardFactory<T> factory) {
        List<InitialWeights> sources = List.copyOf(weights);
        ShardLayout layout = context.shardLayout();
        return Transfers.indices(context.spark(), context.shards()).map(shard -> {
            long start = layout.from(shard);
            return factory.of(shard, start, sources.get(layout.node(shard)).read(start, layout.length(shard)));
        });
    }

    /**
     * Returns the same weights with fresh optimizer state, for a new phase. The given policies are not released, but
     * their moments may be overwritten.
     */
    public Policies withoutMoments(Policies policies) {
        context.describe("fresh moments");
        // As in an update, half-changed moments must be neither left by a stop nor saved after a failure.
        context.stop().commit();
        JavaRDD<StateShard> state = policies.optimizer().map(context.storageStrategy()::withoutMoments);
        Policies fresh = updateStage.keep(policies.version(), 0, state).withReference(policies.reference());
        context.stop().release();
        return fresh;
    }

    /** Loads and persists each node's weights as a reference policy. */
    public JavaRDD<WeightShard> reference(List<InitialWeights> weights) {
        context.describe("reference policy");
        return load(weights);
    }

    /** Creates policies that cannot be trained. They have no optimizer state, which is several times the weights. */
    public Policies forEvaluation(List<InitialWeights> weights) {
        context.describe("initial weights");
        return new Policies(0, 0, load(weights), context.spark().emptyRDD(), Optional.empty());
    }

    private JavaRDD<WeightShard> load(List<InitialWeights> weights) {
        ShardLayout layout = context.shardLayout();
        List<Precision> precisions = context.precisions();
        return keep(shards(
                weights,
                (shard, start, values) -> WeightShard.of(precisions.get(layout.node(shard)), shard, start, values)));
    }

    /** Persists a copy of the current weights as a reference policy. */
    public JavaRDD<WeightShard> reference(Policies policies) {
        context.describe("reference policy");
        return keep(policies.weights().map(WeightShard::copy));
    }

    /** Persists (1 - share) reference + share policy as a new reference policy. */
    public JavaRDD<WeightShard> mixedReference(Policies policies, double share) {
        context.describe("reference policy");
        return keep(policies.reference()
                .orElseThrow()
                .zip(policies.weights())
                .map(shards -> shards._1().mixedWith(shards._2(), (float) share)));
    }

    private JavaRDD<WeightShard> keep(JavaRDD<WeightShard> shards) {
        JavaRDD<WeightShard> weights = Transfers.persist(shards, context.referenceStorage());
        weights.rdd().localCheckpoint();
        return updateStage.computed(weights, StateVersion.NONE);
    }
}
