package org.waggle.driver.train.stage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.TrainingItemCodec;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.GradientTransfer;
import org.waggle.driver.spark.LentGradients;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.TaskThreads;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.model.policy.OpenPolicy;
import scala.Tuple2;

/**
 * One task of the {@link GradientStage}. It computes the gradients of its lanes, as many at once as it has GPUs for,
 * adds them in lane order on the first one's device, and returns the sum as one part of each shard.
 *
 * @param nodes how each node's gradient is computed, [nodes]
 * @param span the GPUs of each lane
 */
record GradientTask(
        List<GradientStage.NodeWork> nodes,
        PolicyGather policy,
        LaneReference reference,
        ShardLayout layout,
        StateStorage stateStorage,
        GradientTransfer transfer,
        int span)
        implements GatherRdd.TaskFunction<ArrowBatch, Tuple2<Integer, GradientShard>> {

    /** The gradient and the metrics of one or more consecutive lanes. */
    private record Sum(GradientAccumulator gradient, WeightedSums metrics) {}

    @Override
    public Iterator<Tuple2<Integer, GradientShard>> apply(
            int node, int firstLane, List<Iterator<ArrowBatch>> work, List<Iterable<WeightShard>> weights) {
        Queue<GradientAccumulator> open = new ConcurrentLinkedQueue<>();
        TaskContext.get()
                .addTaskCompletionListener((TaskCompletionListener) task -> open.forEach(GradientAccumulator::close));
        List<Callable<Sum>> lanes = work.stream()
                .map(GradientTask::items)
                .filter(items -> !items.isEmpty())
                .<Callable<Sum>>map(items -> () -> compute(node, items, weights, open))
                .toList();
        if (lanes.isEmpty()) {
            return Collections.emptyIterator();
        }
        LentGradients.makeRoom();
        Sum sum = sum(lanes, open);
        policy.time().untilTaskEnds();
        nodes.get(node).frozen().forEach(range -> sum.gradient().zero(range.from(), range.to()));
        SortedMap<Integer, GradientShard> parts = new TreeMap<>();
        layout.shardsOf(node).forEach(shard -> parts.put(shard, part(firstLane, shard, sum)));
        open.remove(sum.gradient());
        return transfer.send(parts, sum.gradient()::close);
    }

    private static List<TrainingItem> items(Iterator<ArrowBatch> batches) {
        List<TrainingItem> items = new ArrayList<>(Batches.rows(batches, TrainingItemCodec::decode));
        items.sort(Comparator.comparing(TrainingItem::group).thenComparingInt(item -> item.samples()[0]));
        return items;
    }

    private Sum compute(
            int node, List<TrainingItem> items, List<Iterable<WeightShard>> weights, Queue<GradientAccumulator> open) {
        return policy.use(
                node,
                weights.get(0),
                trained -> reference.use(node, weights, (@Nullable OpenPolicy other) -> {
                    GradientAccumulator gradient = trained.policy().accumulator();
                    open.add(gradient);
                    GradientStage.NodeWork own = nodes.get(node);
                    WeightedSums metrics = own.worker().run(items, gradient, trained, other, own.dropout());
                    double tokens = (double) own.worker().tokens(items);
                    return new Sum(gradient, metrics.add(GradientStage.TOKENS, tokens, 0));
                }));
    }

    private Sum sum(List<Callable<Sum>> lanes, Queue<GradientAccumulator> open) {
        List<List<Integer>> gpus = TaskGpus.ofLanes(policy.engine().lanesPerTask(), span).stream()
                .distinct()
                .toList();
        int atOnce = Math.max(1, gpus.size());
        List<Sum> sums = new ArrayList<>();
        for (int from = 0; from < lanes.size(); from += atOnce) {
            sums.addAll(TaskThreads.runAll(on(gpus, lanes.subList(from, Math.min(from + atOnce, lanes.size())))));
            while (sums.size() > 1) {
                Sum next = sums.remove(1);
                sums.get(0).gradient().add(next.gradient());
                sums.get(0).metrics().add(next.metrics());
                open.remove(next.gradient());
                next.gradient().close();
            }
        }
        return sums.get(0);
    }

    private static List<Callable<Sum>> on(List<List<Integer>> gpus, List<Callable<Sum>> lanes) {
        return gpus.isEmpty()
                ? lanes
                : IntStream.range(0, lanes.size())
                        .mapToObj(i -> TaskGpus.with(gpus.get(i), lanes.get(i)))
                        .toList();
    }

    private GradientShard part(int lane, int shard, Sum sum) {
        GradientValues values =
                stateStorage.gradient(sum.gradient(), layout.from(shard), layout.from(shard) + layout.length(shard));
        return new GradientShard(
                lane,
                values,
                policy.engine().gradientTransport(),
                layout.isFirst(shard) ? sum.metrics() : new WeightedSums());
    }
}
