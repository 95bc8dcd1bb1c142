package org.waggle.driver.train.swarm;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.arrow.SharedGroupCodec;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.SharedGroup;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.Batches;
import scala.Tuple2;

/** Transfers groups, as text, from the nodes that sampled them to the nodes that examine them. */
record OfferStage(RunContext context) {

    /**
     * The groups offered to one node. The partition index is the node's index.
     *
     * @param groups in the order in which they are examined
     * @param bytes their serialized size
     */
    public record Offered(List<SharedGroup> groups, long bytes) {
        private static Offered of(Iterator<ArrowBatch> arrived) {
            List<SharedGroup> groups = new ArrayList<>();
            long bytes = 0;
            while (arrived.hasNext()) {
                ArrowBatch batch = arrived.next();
                bytes += batch.ipc().length;
                groups.addAll(SharedGroupCodec.decode(batch));
            }
            return new Offered(groups, bytes);
        }

        private Offered sorted(Comparator<SharedGroup> order) {
            return new Offered(groups.stream().sorted(order).toList(), bytes);
        }
    }

    /**
     * Shuffles groups from node to node. Lazy.
     *
     * @param offers the groups that each node examines, in order, [nodes]
     * @param withLogp whether to include summed log-probabilities
     * @param drawn Arrow batches of the scored groups of all nodes
     */
    public JavaRDD<Offered> shuffled(List<List<GroupId>> offers, boolean withLogp, JavaRDD<ArrowBatch> drawn) {
        Sender sender = new Sender(context.names(), withLogp);
        List<List<GroupId>> wanted = List.copyOf(offers);
        return Transfers.byPartition(drawn.mapPartitions(batches -> sender.send(batches, wanted)), wanted.size())
                .mapPartitionsWithIndex(
                        (node, arrived) -> List.of(Offered.of(arrived).sorted(sender.inOrder(wanted.get(node))))
                                .iterator(),
                        true);
    }

    /**
     * Sends groups from the driver to the nodes. Lazy.
     *
     * @param offers the groups that each node examines, in order, [nodes]
     */
    public JavaRDD<Offered> brought(List<List<SharedGroup>> offers) {
        List<ArrowBatch> batches = offers.stream().map(SharedGroupCodec::encode).toList();
        return Transfers.parallelize(context.spark(), batches)
                .mapPartitions(arrived -> List.of(Offered.of(arrived)).iterator());
    }

    /**
     * Collects each node's groups on the driver in their shared, text-only form, in problem order, [nodes].
     *
     * @param withLogp whether to include summed log-probabilities
     * @param drawn Arrow batches of the scored groups of all nodes
     */
    public List<List<SharedGroup>> shared(boolean withLogp, JavaRDD<ArrowBatch> drawn) {
        Sender sender = new Sender(context.names(), withLogp);
        List<List<SharedGroup>> shared = context.each(node -> new ArrayList<>());
        Transfers.collect(drawn.mapPartitions(sender::own))
                .forEach(batch -> shared.get(batch._1()).addAll(SharedGroupCodec.decode(batch._2())));
        shared.forEach(groups -> groups.sort(Comparator.comparingInt(SharedGroup::ordinal)));
        return shared;
    }

    /**
     * Converts scored groups to the text-only form that is shared with peers. Runs in the Spark tasks that hold the
     * groups.
     */
    private record Sender(List<String> names, boolean withLogp) implements Serializable {
        Iterator<Tuple2<Integer, ArrowBatch>> send(Iterator<ArrowBatch> batches, List<List<GroupId>> wanted) {
            List<Tuple2<Integer, SharedGroup>> sent = new ArrayList<>();
            for (ScoredGroup scored : Batches.rows(batches, ScoredGroupCodec::decode)) {
                IntStream.range(0, wanted.size())
                        .filter(node -> wanted.get(node).contains(scored.group().id()))
                        .forEach(node -> sent.add(new Tuple2<>(node, shared(scored))));
            }
            return byNode(sent);
        }

        Iterator<Tuple2<Integer, ArrowBatch>> own(Iterator<ArrowBatch> batches) {
            return byNode(Batches.rows(batches, ScoredGroupCodec::decode).stream()
                    .map(scored -> new Tuple2<>(scored.group().id().node(), shared(scored)))
                    .toList());
        }

        Comparator<SharedGroup> inOrder(List<GroupId> offers) {
            return Comparator.comparingInt(group ->
                    offers.indexOf(new GroupId(group.round(), names.indexOf(group.sender()), group.ordinal())));
        }

        private SharedGroup shared(ScoredGroup scored) {
            return SharedGroup.of(names.get(scored.group().id().node()), scored.group(), withLogp);
        }

        private static Iterator<Tuple2<Integer, ArrowBatch>> byNode(List<Tuple2<Integer, SharedGroup>> sent) {
            return Batches.byBucket(
                    sent,
                    Tuple2::_1,
                    each -> SharedGroupCodec.encode(
                            each.stream().map(Tuple2::_2).toList()));
        }
    }
}
