package org.waggle.driver.train.stage;

import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.arrow.TrainingItemCodec;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TrainingItem;
import org.waggle.driver.spark.Actions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.TrainingPlan;
import org.waggle.driver.train.stage.SampleWriter.Advantaged;
import org.waggle.executor.learn.gradient.ItemWorker;
import scala.Tuple2;

/**
 * Computes advantages and stores every sample. The selected samples become training items, which are shuffled to the
 * lanes that the plan assigns.
 */
public record SelectStage(RunContext context) {

    /**
     * Returns the plan's training items, in partition {@code (update · nodes + node) · lanes + lane}. They are computed
     * lazily by the first update that reads them. If no update has work, the samples are written immediately.
     */
    public JavaRDD<ArrowBatch> run(ItemWorker worker, SampleWriter writer, JavaRDD<ArrowBatch> scored) {
        TrainingPlan plan = writer.plan();
        int lanes = context.engine().lanes();
        int nodes = plan.nodes();
        JavaRDD<Tuple2<Integer, ArrowBatch>> buckets = scored.mapPartitionsWithIndex(
                (part, batches) -> {
                    List<Advantaged> groups = Batches.rows(batches, ScoredGroupCodec::decode).stream()
                            .map(group -> new Advantaged(group, worker.advantages(group)))
                            .toList();
                    writer.write(part, groups);
                    return Batches.byBucket(
                            groups.stream()
                                    .flatMap(group -> items(worker, plan, group))
                                    .toList(),
                            placed -> (placed.place().update() * nodes
                                                    + placed.item().group().node())
                                            * lanes
                                    + placed.place().lane(),
                            placed -> placed.item().attachedBytes(),
                            placed -> TrainingItemCodec.encode(
                                    placed.stream().map(Placed::item).toList()));
                },
                false);
        JavaRDD<ArrowBatch> items =
                Transfers.persist(Transfers.byPartition(buckets, plan.updates() * nodes * lanes), context.storage());
        if (IntStream.range(0, plan.updates()).noneMatch(plan::hasWork)) {
            Actions.compute(items);
        }
        return items;
    }

    /**
     * Returns the plan with the actual numbers of trained tokens, for estimators that mask tokens.
     *
     * @param items the result of {@link #run}
     */
    public TrainingPlan counted(TrainingPlan plan, JavaRDD<ArrowBatch> items) {
        int lanes = context.engine().lanes();
        long[] tokens = new long[plan.totals().size()];
        List<Long> counts = Transfers.collect(
                items.mapPartitions(batches -> List.of(tokens(batches)).iterator()));
        for (int part = 0; part < counts.size(); part++) {
            tokens[part / lanes] += counts.get(part);
        }
        return plan.withTokens(tokens);
    }

    private static long tokens(Iterator<ArrowBatch> batches) {
        return Batches.rows(batches, TrainingItemCodec::decode).stream()
                .mapToLong(TrainingItem::trainedTokens)
                .sum();
    }

    private static Stream<Placed> items(ItemWorker worker, TrainingPlan plan, Advantaged scored) {
        List<TrainingPlan.Assignment> places =
                plan.places().getOrDefault(scored.group().group().id(), List.of());
        if (places.isEmpty()) {
            return Stream.empty();
        }
        ScoredGroup counted = worker.counted(scored.group());
        List<TrainingItem> items = worker.items(
                counted, places.stream().map(TrainingPlan.Assignment::pick).toList(), scored.advantages());
        return IntStream.range(0, items.size()).mapToObj(i -> new Placed(places.get(i), items.get(i)));
    }

    private record Placed(TrainingPlan.Assignment place, TrainingItem item) {}
}
