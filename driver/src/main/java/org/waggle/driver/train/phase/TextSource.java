package org.waggle.driver.train.phase;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.TrainingItemCodec;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.Task;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.ExperienceSource;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.plan.TrainingPlan;
import org.waggle.driver.train.rollout.StepMetrics;
import org.waggle.driver.train.stage.Batches;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;

/**
 * Builds batches from the task's demonstrations or preference pairs. Each lane tokenizes its own items. The driver
 * tokenizes them too, to count tokens before the gradient pass, which needs no model weights. That takes one thread,
 * and shows in {@code time/driver}, but counting on executors would add a Spark job to every step.
 *
 * @param maker builds the items of the node with an index
 */
record TextSource(RunContext context, IntFunction<ItemMaker> maker) implements ExperienceSource {

    @Override
    public Experience collect(Step step, Policies policies, ComponentStates states) {
        List<LaneSlice> slices = slices(step);
        TrainingPlan plan = new TrainingPlan(context.specs().size(), new TreeMap<>(), totals(slices));
        context.describe(step.stage("gradient"));
        NodeItems nodeItems = nodeItems();
        Broadcast<NodeModels> nodes = context.nodes();
        JavaRDD<ArrowBatch> items = Transfers.indices(context.spark(), slices.size())
                .flatMap(index -> Batches.split(
                                nodeItems.items(nodes.value(), slices.get(index)),
                                TrainingItem::attachedBytes,
                                TrainingItemCodec::encode)
                        .iterator());
        return new Experience(
                Transfers.persist(items, context.storage()),
                plan,
                List.of(),
                StepMetrics.ofData(context.recipe().task(), step),
                1,
                true,
                ComponentStates.NONE,
                Map.of(),
                List.of(),
                () -> {});
    }

    private NodeItems nodeItems() {
        return new NodeItems(context.each(context::task), context.each(maker));
    }

    /**
     * Divides each node's batch among its data-parallel lanes. A node that does not train in this phase gets empty
     * slices.
     */
    private List<LaneSlice> slices(Step step) {
        int lanes = context.engine().lanes();
        List<LaneSlice> slices = new ArrayList<>();
        for (int node = 0; node < context.specs().size(); node++) {
            boolean trains = context.nodeRecipes().get(node).trains(step.phase());
            int batchSize = trains ? step.problems() : 0;
            int each = maker.apply(node).problemsPerItem();
            int items = -Math.floorDiv(-batchSize, each);
            for (int lane = 0; lane < lanes; lane++) {
                int from = items * lane / lanes * each;
                int to = Math.min(batchSize, items * (lane + 1) / lanes * each);
                slices.add(new LaneSlice(step.number(), node, from, to, step.firstProblem()));
            }
        }
        return slices;
    }

    private List<BatchTotals> totals(List<LaneSlice> slices) {
        long[][] sums = new long[context.specs().size()][3];
        NodeItems nodeItems = nodeItems();
        for (LaneSlice slice : slices) {
            if (nodeItems.makers().get(slice.node()).hasOneToken()) {
                Arrays.setAll(sums[slice.node()], i -> sums[slice.node()][i] + slice.to() - slice.from());
                continue;
            }
            for (TrainingItem item : nodeItems.items(context.nodes().value(), slice)) {
                sums[slice.node()][0]++;
                sums[slice.node()][1] += item.sequences().size();
                sums[slice.node()][2] += item.trainedTokens();
            }
        }
        return Arrays.stream(sums)
                .map(sum -> new BatchTotals(sum[0], sum[1], sum[2], 1))
                .toList();
    }

    /** One lane's share of a node's batch: indices {@code from} (inclusive) to {@code to} (exclusive). */
    private record LaneSlice(int step, int node, int from, int to, long firstProblem) implements Serializable {}

    private record NodeItems(List<Guarded<Task>> tasks, List<ItemMaker> makers) implements Serializable {
        List<TrainingItem> items(NodeModels nodes, LaneSlice slice) {
            Prompts prompts = TokenizerCache.prompts(nodes.specs().get(slice.node()));
            ItemMaker maker = makers.get(slice.node());
            return maker.joined(tasks.get(slice.node())
                    .callEach(
                            IntStream.range(slice.from(), slice.to()).boxed().toList(),
                            index -> "training problem " + (slice.firstProblem() + index),
                            (any, index) -> maker.item(
                                    prompts,
                                    new GroupId(slice.step(), slice.node(), index),
                                    slice.firstProblem() + index)));
        }
    }
}
