package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.storage.StorageLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.driver.spark.ColocatedRdd;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.GradientShuffle;
import org.waggle.driver.spark.GradientTransfer;
import org.waggle.driver.spark.TransferTime;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.lend.LostLoanException;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.LostStateException;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ReducedShard;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.spark.state.StateVersion;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Experience;
import org.waggle.executor.engine.Dropout;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.learn.gradient.GradientWorker;
import scala.Tuple2;

/**
 * Computes an update's gradient. Each {@link GradientTask} computes the gradient of its lanes' items and splits it into
 * shards, which are shuffled to their owners and summed in lane order. This is a reduce-scatter over Spark's shuffle
 * (BigDL, Dai et al., SoCC 2019).
 */
public record GradientStage(RunContext context) {
    /**
     * Name of the metric that counts the prompt and completion tokens trained on. It is a plain sum, without a weight
     * to average by.
     */
    public static final String TOKENS = "num_tokens";

    private static final Logger LOG = LoggerFactory.getLogger(GradientStage.class);

    /**
     * How one node's gradient is computed in an update.
     *
     * @param frozen where the gradient is set to 0, which keeps those parameters out of its norm and of Adam's step
     */
    public record NodeWork(GradientWorker worker, Dropout dropout, List<FlatRange> frozen) implements Serializable {}

    /**
     * Computes the gradient of one update and waits for it.
     *
     * @param nodes how each node's gradient is computed, [nodes]
     * @param update update within the step, from 0
     */
    public Gradient run(List<NodeWork> nodes, int update, Experience experience, Policies policies, PhaseRecipe phase) {
        GatherRdd.Lanes lanes =
                context.lanes().inTasksOf(context.engine().lanesPerTask()).pinned(context.pins(phase));
        return reduce(policies, transfer -> {
            GradientTask task = new GradientTask(
                    List.copyOf(nodes),
                    PolicyGather.of(context, policies),
                    LaneReference.of(context, policies, phase.reference()),
                    context.shardLayout(),
                    context.storageStrategy(),
                    transfer,
                    context.span());
            JavaRDD<Tuple2<Integer, GradientShard>> parts = GatherRdd.ofTasks(
                    experience.items(), update * lanes.count(), policies.withReferenceWeights(), lanes, task);
            return context.taskResources().withGpus(parts, lanes.perTask() * context.span());
        });
    }

    /**
     * Sums the lanes' gradients shard by shard, and waits for the result.
     *
     * @param policies the policies being trained; each shard is summed next to its optimizer state, where the update
     *     needs it
     * @param parts computes each lane's contribution to each shard, and sends it with the transfer that it is given
     */
    public Gradient reduce(
            Policies policies, Function<GradientTransfer, JavaRDD<Tuple2<Integer, GradientShard>>> parts) {
        GradientTransfer transfer = GradientTransfer.begin(context.spark(), context.storageStrategy());
        Gradient gradient = sum(policies, parts.apply(transfer), transfer);
        if (gradient.partials().size() == context.shards()) {
            return gradient;
        }
        // Spark kept the addresses of some loans beyond their executor, and so does not know that a lane is lost.
        LOG.info("Computing the gradient again: an executor was lost with its part");
        gradient.spent();
        gradient.close();
        GradientTransfer serialized = new GradientTransfer.Serialized();
        return sum(policies, parts.apply(serialized), serialized);
    }

    private Gradient sum(Policies policies, JavaRDD<Tuple2<Integer, GradientShard>> parts, GradientTransfer transfer) {
        ShardLayout layout = context.shardLayout();
        StateStorage stateStorage = context.storageStrategy();
        StateVersion version = context.version(policies.version());
        JavaRDD<GradientShard> arriving = ColocatedRdd.of(
                policies.optimizer(), GradientShuffle.byShard(parts, context.shards(), layout.maxBytes()));
        TransferTime time = new TransferTime(context.spark());
        // One replica suffices: it lasts one update, and can be summed again from the lanes' parts.
        JavaRDD<ReducedShard> reduced = Transfers.persist(
                arriving.mapPartitionsWithIndex(
                        (shard, arrived) -> {
                            time.untilTaskEnds();
                            return reduce(stateStorage, layout, version, shard, arrived);
                        },
                        true),
                StorageLevel.MEMORY_AND_DISK());
        List<ReducedShard.Partial> partials = Transfers.collectSorted(
                context.taskResources().withoutGpu(reduced.map(ReducedShard::partial)),
                Comparator.comparingInt(ReducedShard.Partial::index));
        return new Gradient(reduced, partials, () -> transfer.finish(context.spark(), context.taskResources()));
    }

    /** Returns nothing if a part is lost, since retrying this task would not bring it back. */
    private static Iterator<ReducedShard> reduce(
            StateStorage storage,
            ShardLayout layout,
            StateVersion version,
            int shard,
            Iterator<GradientShard> arrived) {
        version.retireEarlier();
        try {
            List<GradientShard> parts = GradientShard.collect(arrived, GradientShuffle.partsAtOnce(layout.maxBytes()));
            return List.of(storage.sum(shard, layout.length(shard), parts, version))
                    .iterator();
        } catch (LostLoanException e) {
            LOG.info("Cannot sum shard {}", shard, e);
            return Collections.emptyIterator();
        }
    }

    /**
     * The gradient of an update, cached by Spark until closed.
     *
     * @param shards the shards, one per partition
     * @param partials the driver's summary of each shard, in shard order
     * @param endTransfer frees the lanes' contributions to the sum
     */
    public record Gradient(JavaRDD<ReducedShard> shards, List<ReducedShard.Partial> partials, Runnable endTransfer)
            implements AutoCloseable {
        /**
         * Returns the sum in a partition of {@link #shards}.
         *
         * @throws LostStateException if it had to be summed again, and a lane's part was gone
         */
        static ReducedShard sumIn(Iterator<ReducedShard> partition) {
            if (!partition.hasNext()) {
                throw new LostStateException("A summed gradient was lost with one of its parts", null);
            }
            return partition.next();
        }

        /** Frees the lanes' gradients. Must be called once this gradient has been applied. */
        public void spent() {
            endTransfer.run();
        }

        @Override
        public void close() {
            Transfers.discard(shards);
        }
    }
}
