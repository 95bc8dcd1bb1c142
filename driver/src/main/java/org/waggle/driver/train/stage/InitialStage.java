package org.waggle.driver.train.stage;

import java.util.List;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.data.Precision;
import org.waggle.driver.spark.Actions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.optimizer.OptimizerShard;
import org.waggle.executor.policy.InitialWeights;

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
        List<InitialWeights> sources = List.copyOf(weights);
        ShardLayout layout = context.shardLayout();
        return updateStage.keep(
                version,
                0,
                Transfers.indices(context.spark(), context.shards())
                        .map(shard -> StateShard.fresh(
                                shard,
                                layout.from(shard),
                                sources.get(layout.node(shard)).read(layout.from(shard), layout.length(shard)))));
    }

    /** Returns the same weights with fresh optimizer state, for a new phase. The given policies are not released. */
    public Policies withoutMoments(Policies policies) {
        context.describe("fresh moments");
        JavaRDD<StateShard> state = policies.optimizer().map(shard -> {
            OptimizerShard values = shard.values();
            return StateShard.fresh(shard.index(), values.start(), values.weights());
        });
        return updateStage.keep(policies.version(), 0, state).withReference(policies.reference());
    }

    /** Loads and persists each node's weights as a reference policy. */
    public JavaRDD<WeightShard> reference(List<InitialWeights> weights) {
        List<InitialWeights> sources = List.copyOf(weights);
        ShardLayout layout = context.shardLayout();
        List<Precision> precisions = context.precisions();
        return keep(Transfers.indices(context.spark(), context.shards())
                .map(shard -> WeightShard.of(
                        precisions.get(layout.node(shard)),
                        shard,
                        layout.from(shard),
                        sources.get(layout.node(shard)).read(layout.from(shard), layout.length(shard)))));
    }

    /** Persists a copy of the current weights as a reference policy. */
    public JavaRDD<WeightShard> reference(Policies policies) {
        return keep(policies.weights().map(WeightShard::copy));
    }

    private JavaRDD<WeightShard> keep(JavaRDD<WeightShard> shards) {
        context.describe("reference policy");
        JavaRDD<WeightShard> weights = Transfers.persist(shards, context.referenceStorage());
        weights.rdd().localCheckpoint();
        Actions.compute(weights);
        return weights;
    }
}
