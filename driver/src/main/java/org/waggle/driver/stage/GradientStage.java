package org.waggle.driver.stage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.storage.StorageLevel;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.TrainingItemCodec;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.driver.plan.Experience;
import org.waggle.driver.spark.ColocatedRdd;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.GradientShuffle;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.state.GradientShard;
import org.waggle.driver.state.LocalGradientTransfer;
import org.waggle.driver.state.Policies;
import org.waggle.driver.state.ReducedShard;
import org.waggle.driver.state.ShardLayout;
import org.waggle.driver.state.StateStorage;
import org.waggle.driver.state.WeightShard;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.gradient.GradientWorker;
import org.waggle.executor.optimizer.GradientValues;
import org.waggle.executor.policy.OpenPolicy;
import scala.Tuple2;

/**
 * Computes an update's gradient. Each lane computes the gradient of its items and splits it into shards, which are
 * shuffled to their owners and summed in lane order. This is a reduce-scatter over Spark's shuffle (BigDL, Dai et al.,
 * SoCC 2019).
 */
public final class GradientStage {
    /**
     * Name of the metric that counts the prompt and completion tokens trained on. It is a plain sum, without a weight
     * to average by.
     */
    public static final String TOKENS = "num_tokens";

    private final RunContext context;

    /** Creates the stage for a run. */
    public GradientStage(RunContext context) {
        this.context = context;
    }

    /**
     * Computes the gradient of one update and waits for it.
     *
     * @param workers each node's gradient worker, [nodes]
     * @param update update within the step, from 0
     * @param reference the objective's reference policy
     */
    public Gradient run(
            List<GradientWorker> workers,
            int update,
            Experience experience,
            Policies policies,
            ReferenceRecipe reference) {
        GatherRdd.Lanes lanes = context.lanes();
        int first = update * lanes.nodes() * lanes.perNode();
        return reduce(
                policies,
                transfer -> GatherRdd.of(
                        experience.items(),
                        first,
                        policies.withReferenceWeights(),
                        lanes,
                        lane(workers, policies, reference, transfer)));
    }

    private LaneWork lane(
            List<GradientWorker> workers,
            Policies policies,
            ReferenceRecipe reference,
            LocalGradientTransfer transfer) {
        return new LaneWork(
                List.copyOf(workers),
                PolicyGather.of(context, policies),
                LaneReference.of(context, policies, reference),
                context.shardLayout(),
                context.engine().gradientTransport(),
                context.storageStrategy(),
                transfer);
    }

    /**
     * Sums the lanes' gradients shard by shard, and waits for the result.
     *
     * @param policies the policies being trained; each shard is summed next to its optimizer state, where the update
     *     needs it
     * @param parts computes each lane's contribution to each shard, and registers it with the gradient transfer that it
     *     is given
     */
    public Gradient reduce(
            Policies policies, Function<LocalGradientTransfer, JavaRDD<Tuple2<Integer, GradientShard>>> parts) {
        LocalGradientTransfer transfer = context.storageStrategy().handover();
        JavaRDD<GradientShard> arriving = GradientShuffle.byShard(
                parts.apply(transfer), context.shards(), context.shardLayout().maxBytes());
        return sum(ColocatedRdd.of(policies.optimizer(), arriving), transfer);
    }

    private Gradient sum(JavaRDD<GradientShard> arriving, LocalGradientTransfer transfer) {
        ShardLayout layout = context.shardLayout();
        StateStorage stateStorage = context.storageStrategy();
        // One replica suffices: it lasts one update, and can be summed again from the lanes' parts.
        JavaRDD<ReducedShard> reduced = Transfers.persist(
                arriving.mapPartitionsWithIndex((shard, arrived) -> reduce(stateStorage, layout, shard, arrived), true),
                StorageLevel.MEMORY_AND_DISK());
        List<ReducedShard.Partial> partials =
                Transfers.collect(context.taskResources().withoutGpu(reduced.map(ReducedShard::partial))).stream()
                        .sorted(Comparator.comparingInt(ReducedShard.Partial::index))
                        .toList();
        return new Gradient(reduced, partials, transfer);
    }

    private static Iterator<ReducedShard> reduce(
            StateStorage stateStorage, ShardLayout layout, int shard, Iterator<GradientShard> arrived) {
        return List.of(stateStorage.sum(shard, layout.length(shard), GradientShard.collect(arrived)))
                .iterator();
    }

    /**
     * The gradient of an update, cached by Spark until closed.
     *
     * @param shards the shards, one per partition
     * @param partials the driver's summary of each shard, in shard order
     * @param transfer carried the lanes' contributions to the sum
     */
    public record Gradient(
            JavaRDD<ReducedShard> shards, List<ReducedShard.Partial> partials, LocalGradientTransfer transfer)
            implements AutoCloseable {
        /**
         * Frees the lane gradients that were passed by reference. Must be called once this gradient has been applied.
         */
        public void spent() {
            transfer.finish();
        }

        @Override
        public void close() {
            shards.unpersist(false);
            shards.rdd().cleanShuffleDependencies(false);
        }
    }

    private record LaneWork(
            List<GradientWorker> workers,
            PolicyGather policy,
            LaneReference reference,
            ShardLayout layout,
            GradientTransport transport,
            StateStorage stateStorage,
            LocalGradientTransfer transfer)
            implements GatherRdd.LaneFunction<ArrowBatch, Tuple2<Integer, GradientShard>> {
        @Override
        public Iterator<Tuple2<Integer, GradientShard>> apply(
                int node, int lane, Iterator<ArrowBatch> work, List<Iterable<WeightShard>> weights) {
            List<TrainingItem> items = new ArrayList<>(Batches.rows(work, TrainingItemCodec::decode));
            if (items.isEmpty()) {
                return List.<Tuple2<Integer, GradientShard>>of().iterator();
            }
            items.sort(Comparator.comparing(TrainingItem::group).thenComparing(item -> item.samples()[0]));
            return policy.use(
                    node,
                    weights.get(0),
                    open -> reference.use(node, weights, other -> compute(node, lane, items, open, other)));
        }

        private Iterator<Tuple2<Integer, GradientShard>> compute(
                int node, int lane, List<TrainingItem> items, OpenPolicy open, @Nullable Policy other) {
            GradientAccumulator gradient = open.policy().accumulator();
            // The shards are views of the accumulator. The shuffle writes them in turn, or carries handles.
            TaskContext.get().addTaskCompletionListener((TaskCompletionListener) task -> release(gradient, task));
            WeightedSums sums = workers.get(node).run(items, gradient, other);
            sums.add(
                    TOKENS,
                    items.stream().mapToDouble(TrainingItem::totalLength).sum(),
                    0);
            return layout.shardsOf(node)
                    .map(shard -> new Tuple2<>(shard, transfer.leave(shard, part(lane, shard, gradient, sums))))
                    .iterator();
        }

        private GradientShard part(int lane, int shard, GradientAccumulator gradient, WeightedSums sums) {
            GradientValues values =
                    stateStorage.gradient(gradient, layout.from(shard), layout.from(shard) + layout.length(shard));
            return new GradientShard(lane, values, transport, layout.isFirst(shard) ? sums : new WeightedSums());
        }

        private void release(GradientAccumulator gradient, TaskContext task) {
            if (task.isFailed()) {
                gradient.close();
            } else {
                transfer.freeing(gradient::close);
            }
        }
    }
}
