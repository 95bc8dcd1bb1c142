package org.waggle.driver.train.swarm;

import java.io.Serializable;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.ScoredGroup;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.Placement;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.GroupAssignment;
import org.waggle.driver.train.stage.Batches;
import org.waggle.driver.train.stage.PolicyGather;
import org.waggle.driver.train.stage.ScoreStage;
import org.waggle.driver.train.swarm.OfferStage.Offered;
import org.waggle.executor.swarm.ExchangeWorker;
import org.waggle.executor.swarm.ExchangeWorker.Examined;
import org.waggle.executor.swarm.ExternalScoring;
import scala.Tuple2;

/**
 * Processes the groups of completions that swarm nodes receive from their peers, in two Spark stages. In the "exchange"
 * stage, each node rescores the offered text with its own rewards and accepts some groups. In the "arrival" stage, the
 * node's policy computes the token log-probabilities of the accepted groups.
 */
final class ExchangeStage {
    private final RunContext context;
    private final Placement placement;

    public ExchangeStage(RunContext context) {
        this.context = context;
        this.placement = context.placement();
    }

    /**
     * The result of examining the groups offered to a node.
     *
     * @param taken indices of the offered groups that it trains on
     * @param offered number of groups that it received
     * @param bytes their serialized size
     * @param examined number of groups that it examined
     * @param rejected the reasons why examined groups cannot be trained on, by index
     */
    public record Report(
            int node,
            List<Integer> taken,
            int offered,
            long bytes,
            int examined,
            SortedMap<Integer, Rejection> rejected)
            implements Serializable {
        private static Report of(int node, Offered offered, Examined examined) {
            return new Report(
                    node,
                    examined.places(),
                    offered.groups().size(),
                    offered.bytes(),
                    examined.examined(),
                    examined.rejected());
        }
    }

    /**
     * Accepted external groups, cached by Spark until closed.
     *
     * @param batches Arrow batches of scored groups, with group ids of the receiving node
     * @param reports the result for each node
     * @param judged the parent RDD of the batches, which is released with them
     */
    public record Taken(JavaRDD<ArrowBatch> batches, List<Report> reports, JavaRDD<?> judged) implements AutoCloseable {
        /** Collects the groups' summaries on the driver, sorted by id. */
        public List<GroupSummary> summaries() {
            return ScoreStage.summaries(batches);
        }

        @Override
        public void close() {
            Transfers.discard(batches);
            Transfers.discard(judged);
        }
    }

    /**
     * Rescores the offered groups and selects those that each node trains on.
     *
     * @param workers each node's exchange worker, [nodes]
     * @param offers the offered groups, one partition per node
     * @return the scored groups, still without the receivers' log-probabilities
     */
    public Taken exchange(List<ExchangeWorker> workers, JavaRDD<Offered> offers) {
        Broadcast<NodeModels> models = context.nodes();
        List<ExchangeWorker> receivers = List.copyOf(workers);
        JavaRDD<Tuple2<Report, ArrowBatch>> judged = Transfers.persistAny(
                placement.scoring(offers.mapPartitionsWithIndex(
                        (node, offered) -> List.of(examined(node, receivers, models.value(), offered.next()))
                                .iterator(),
                        true)),
                context.storage());
        List<Report> reports = Transfers.collectSorted(judged.map(Tuple2::_1), Comparator.comparingInt(Report::node));
        return new Taken(judged.map(Tuple2::_2), reports, judged);
    }

    private static Tuple2<Report, ArrowBatch> examined(
            int node, List<ExchangeWorker> receivers, NodeModels models, Offered offered) {
        Examined examined = receivers.get(node).examine(models.specs().get(node), offered.groups());
        return new Tuple2<>(Report.of(node, offered, examined), ScoredGroupCodec.encode(examined.taken()));
    }

    /**
     * Computes each node's token log-probabilities for its accepted groups. Lazy, and cached once computed.
     *
     * @param taken the result of {@link #exchange}; closed with this method's result
     */
    public Taken arrival(ExternalScoring arrival, Taken taken, Policies policies) {
        GatherRdd.Lanes lanes = context.lanes();
        int perNode = lanes.perNode();
        JavaRDD<ArrowBatch> dealt =
                Transfers.byPartition(taken.batches().flatMap(batch -> byLane(batch, perNode)), lanes.count());
        Seen seen = new Seen(arrival, PolicyGather.of(context, policies));
        JavaRDD<ArrowBatch> batches = Transfers.persist(
                placement.apartFromScoring(
                        context.inLanes(GatherRdd.of(dealt, 0, List.of(policies.weights()), lanes, seen))),
                context.storage());
        return new Taken(batches, taken.reports(), taken.judged());
    }

    /** Spreads all the groups that one node accepted over that node's lanes. */
    private static Iterator<Tuple2<Integer, ArrowBatch>> byLane(ArrowBatch accepted, int perNode) {
        List<ScoredGroup> groups = ScoredGroupCodec.decode(accepted);
        GroupAssignment lanes = GroupAssignment.of(
                groups, each -> each.group().id(), each -> each.group().size(), perNode);
        return Batches.byBucket(
                groups,
                each -> each.group().id().node() * perNode
                        + lanes.task(each.group().id()),
                ScoredGroupCodec::encode);
    }

    private record Seen(ExternalScoring arrival, PolicyGather gather)
            implements GatherRdd.LaneFunction<ArrowBatch, ArrowBatch> {
        @Override
        public Iterator<ArrowBatch> apply(
                int node, int lane, Iterator<ArrowBatch> work, List<Iterable<WeightShard>> weights) {
            List<ScoredGroup> groups = Batches.rows(work, ScoredGroupCodec::decode);
            if (groups.isEmpty()) {
                return List.<ArrowBatch>of().iterator();
            }
            groups.sort(Comparator.comparing(group -> group.group().id()));
            return List.of(ScoredGroupCodec.encode(
                            gather.use(node, weights.get(0), policy -> arrival.seen(policy, groups))))
                    .iterator();
        }
    }
}
