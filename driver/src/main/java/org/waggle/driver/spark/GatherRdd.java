package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.Dependency;
import org.apache.spark.NarrowDependency;
import org.apache.spark.Partition;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.waggle.driver.state.WeightShard;
import scala.reflect.ClassTag;

/**
 * The all-gather, which gives each lane its work and the weights it needs. Lane {@code l} of node {@code n} has narrow
 * dependencies on one work partition and on all weight shards of its node. Spark's block manager fetches the shards, so
 * any executor can run any lane and weights never pass through the driver.
 *
 * <p>Shards are read lazily, so a worker that already holds this version never fetches them.
 */
public final class GatherRdd<T, R> extends RDD<R> {
    /** The function that each lane runs. */
    @FunctionalInterface
    public interface LaneFunction<T, R> extends Serializable {
        /**
         * Processes one lane's work.
         *
         * @param node index of the lane's node
         * @param lane index of the lane within the node
         * @param work the lane's partition of the work
         * @param weights for each gathered model in the order given, the node's shards in order, read lazily
         */
        Iterator<R> apply(int node, int lane, Iterator<T> work, List<Iterable<WeightShard>> weights);
    }

    private static final String NOWHERE = "0.0.0.0";

    private final RDD<T> work;
    private final int firstWork;
    private final List<RDD<WeightShard>> models;
    private final Lanes lanes;
    private final LaneFunction<T, R> function;

    /**
     * How partitions are numbered.
     *
     * @param nodes number of nodes
     * @param perNode lanes of each node
     * @param shards shards of each node's model
     */
    public record Lanes(int nodes, int perNode, int shards) implements Serializable {
        /** Returns the total number of lanes over all nodes. */
        public int count() {
            return nodes * perNode;
        }
    }

    /**
     * Returns an RDD with one partition per lane.
     *
     * @param firstWork the first lane's partition of {@code work}; later lanes take consecutive partitions
     * @param models weights of the models to gather, {@code nodes · shards} partitions each
     */
    public static <T, R> JavaRDD<R> of(
            JavaRDD<T> work,
            int firstWork,
            List<JavaRDD<WeightShard>> models,
            Lanes lanes,
            LaneFunction<T, R> function) {
        ClassTag<R> tag = SparkTypes.anyTag();
        List<RDD<WeightShard>> gathered = models.stream().map(JavaRDD::rdd).toList();
        return new GatherRdd<>(work.rdd(), firstWork, gathered, lanes, function, tag).toJavaRDD();
    }

    private GatherRdd(
            RDD<T> work,
            int firstWork,
            List<RDD<WeightShard>> models,
            Lanes lanes,
            LaneFunction<T, R> function,
            ClassTag<R> tag) {
        super(work.sparkContext(), dependencies(work, firstWork, models, lanes), tag);
        this.work = work;
        this.firstWork = firstWork;
        this.models = new ArrayList<>(models);
        this.lanes = lanes;
        this.function = function;
    }

    @Override
    public Partition[] getPartitions() {
        return IntStream.range(0, lanes.count()).mapToObj(this::lane).toArray(Partition[]::new);
    }

    /**
     * Returns a nonexistent host as the preferred location, so that a lane can run anywhere. Otherwise Spark would
     * queue all lanes on the executor with the first weight shard. Local mode gets no preference: it has no timer to
     * end a locality wait, so a stage of both lanes and cached partitions would hang.
     */
    @Override
    public scala.collection.immutable.Seq<String> getPreferredLocations(Partition split) {
        return SparkTypes.seq(sparkContext().isLocal() ? List.<String>of() : List.of(NOWHERE));
    }

    private Partition lane(int index) {
        int from = index / lanes.perNode() * lanes.shards();
        List<Partition[]> shards = models.stream()
                .map(model -> Arrays.copyOfRange(model.partitions(), from, from + lanes.shards()))
                .toList();
        return new LanePartition(index, work.partitions()[firstWork + index], shards.toArray(Partition[][]::new));
    }

    @Override
    public scala.collection.Iterator<R> compute(Partition split, TaskContext context) {
        LanePartition lane = (LanePartition) split;
        Iterator<T> items = SparkTypes.asJava(work.iterator(lane.work(), context));
        List<Iterable<WeightShard>> weights = IntStream.range(0, models.size())
                .mapToObj(model -> shards(models.get(model), lane.models()[model], context))
                .toList();
        return SparkTypes.asScala(
                function.apply(lane.index() / lanes.perNode(), lane.index() % lanes.perNode(), items, weights));
    }

    private static Iterable<WeightShard> shards(RDD<WeightShard> model, Partition[] shards, TaskContext context) {
        return () -> Arrays.stream(shards)
                .map(shard -> model.iterator(shard, context).next())
                .iterator();
    }

    private static scala.collection.immutable.Seq<Dependency<?>> dependencies(
            RDD<?> work, int firstWork, List<RDD<WeightShard>> models, Lanes lanes) {
        List<Dependency<?>> all = new ArrayList<>();
        all.add(new OneToOffset<>(work, firstWork));
        models.forEach(model -> all.add(new AllOfNode<>(model, lanes)));
        return SparkTypes.seq(all);
    }

    /** A lane with its parent partitions, which it must carry because executors cannot list an RDD's partitions. */
    private record LanePartition(int index, Partition work, Partition[][] models) implements Partition {
        @Override
        public boolean equals(Object other) {
            return other instanceof LanePartition lane && lane.index == index;
        }

        @Override
        public int hashCode() {
            return index;
        }
    }

    private static final class OneToOffset<T> extends NarrowDependency<T> {
        private final int offset;

        OneToOffset(RDD<T> parent, int offset) {
            super(parent);
            this.offset = offset;
        }

        @Override
        public scala.collection.immutable.Seq<Object> getParents(int partition) {
            return SparkTypes.seq(List.of(offset + partition));
        }
    }

    private static final class AllOfNode<T> extends NarrowDependency<T> {
        private final Lanes lanes;

        AllOfNode(RDD<T> parent, Lanes lanes) {
            super(parent);
            this.lanes = lanes;
        }

        @Override
        public scala.collection.immutable.Seq<Object> getParents(int partition) {
            int first = partition / lanes.perNode() * lanes.shards();
            return SparkTypes.seq(
                    IntStream.range(first, first + lanes.shards()).boxed().toList());
        }
    }
}
