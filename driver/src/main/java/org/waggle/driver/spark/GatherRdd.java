package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.Dependency;
import org.apache.spark.Partition;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.waggle.driver.spark.state.WeightShard;

/**
 * The all-gather, which gives each lane its work and the weights it needs. Lane {@code l} of node {@code n} has narrow
 * dependencies on one work partition and on all weight shards of its node. Spark's block manager fetches the shards, so
 * any executor can run any lane and weights never pass through the driver.
 *
 * <p>Shards are read lazily, so a worker that already holds this version never fetches them. A node's first task reads
 * them in order. The others start elsewhere and wrap around, or all would wait for the executor with the first shard.
 */
public final class GatherRdd<T, R> extends CustomRdd<R> {
    /** The function that each lane runs. */
    @FunctionalInterface
    public interface LaneFunction<T, R> extends Serializable {
        /**
         * Processes one lane's work.
         *
         * @param node index of the lane's node
         * @param lane index of the lane within the node
         * @param work the lane's partition of the work
         * @param weights for each gathered model in the order given, the node's shards, read lazily
         */
        Iterator<R> apply(int node, int lane, Iterator<T> work, List<Iterable<WeightShard>> weights);
    }

    /** The function that a task of several lanes runs. */
    @FunctionalInterface
    public interface TaskFunction<T, R> extends Serializable {
        /**
         * Processes consecutive lanes of one node, as {@link LaneFunction} processes one.
         *
         * @param work the partition of the work of each lane from {@code firstLane} on
         */
        Iterator<R> apply(int node, int firstLane, List<Iterator<T>> work, List<Iterable<WeightShard>> weights);
    }

    private static final String NOWHERE = "0.0.0.0";

    private final RDD<T> work;
    private final int firstWork;
    private final List<RDD<WeightShard>> models;
    private final Lanes lanes;
    private final TaskFunction<T, R> function;

    /**
     * How partitions are numbered.
     *
     * @param nodes number of nodes
     * @param perNode lanes of each node
     * @param shards shards of each node's model
     * @param perTask lanes of each task; a node's last task may have fewer
     * @param pins where lanes prefer to run
     */
    public record Lanes(int nodes, int perNode, int shards, int perTask, LanePins pins) implements Serializable {
        /** Numbers lanes that are one task each, and run anywhere. */
        public Lanes(int nodes, int perNode, int shards) {
            this(nodes, perNode, shards, 1, LanePins.NONE);
        }

        /** Returns the total number of lanes over all nodes. */
        public int count() {
            return nodes * perNode;
        }

        /** Returns these lanes in tasks of the given size. */
        public Lanes inTasksOf(int lanes) {
            return new Lanes(nodes, perNode, shards, Math.min(lanes, perNode), pins);
        }

        /** Returns these lanes with preferred executors. */
        public Lanes pinned(LanePins others) {
            return new Lanes(nodes, perNode, shards, perTask, others);
        }

        /** Returns the number of tasks among which the lanes of one node are divided. */
        public int tasksPerNode() {
            return (perNode + perTask - 1) / perTask;
        }

        private int node(int task) {
            return task / tasksPerNode();
        }

        private int firstLane(int task) {
            return task % tasksPerNode() * perTask;
        }

        /** Returns a task's lanes, counted over all nodes. */
        private IntStream of(int task) {
            return IntStream.range(firstLane(task), Math.min(firstLane(task) + perTask, perNode))
                    .map(lane -> node(task) * perNode + lane);
        }

        /** Returns the shards of a task's node, counted over all nodes, in the order in which the task reads them. */
        private IntStream shardsOf(int task) {
            int start = (int) ((long) firstLane(task) * shards / perNode);
            return IntStream.range(0, shards).map(i -> node(task) * shards + (start + i) % shards);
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
        return ofTasks(
                work,
                firstWork,
                models,
                lanes.inTasksOf(1),
                (node, lane, own, weights) -> function.apply(node, lane, own.get(0), weights));
    }

    /** As {@link #of}, with one partition per task of {@link Lanes#perTask} lanes. */
    public static <T, R> JavaRDD<R> ofTasks(
            JavaRDD<T> work,
            int firstWork,
            List<JavaRDD<WeightShard>> models,
            Lanes lanes,
            TaskFunction<T, R> function) {
        List<RDD<WeightShard>> gathered = models.stream().map(JavaRDD::rdd).toList();
        return new GatherRdd<>(work.rdd(), firstWork, gathered, lanes, function).toJavaRDD();
    }

    private GatherRdd(
            RDD<T> work, int firstWork, List<RDD<WeightShard>> models, Lanes lanes, TaskFunction<T, R> function) {
        super(work.sparkContext(), dependencies(work, firstWork, models, lanes), SparkTypes.<R>anyTag());
        this.work = work;
        this.firstWork = firstWork;
        this.models = new ArrayList<>(models);
        this.lanes = lanes;
        this.function = function;
    }

    @Override
    public Partition[] getPartitions() {
        return IntStream.range(0, lanes.nodes() * lanes.tasksPerNode())
                .mapToObj(this::task)
                .toArray(Partition[]::new);
    }

    /**
     * Returns a lane's pin, or else a nonexistent host, so that it can run anywhere. Otherwise Spark would queue all
     * lanes on the executor with the first weight shard. Local mode gets no preference: it has no timer to end a
     * locality wait, so a stage of both lanes and cached partitions would hang.
     */
    @Override
    public scala.collection.immutable.Seq<String> getPreferredLocations(Partition split) {
        return SparkTypes.seq(
                sparkContext().isLocal()
                        ? List.<String>of()
                        : List.of(lanes.pins().of(split.index()).orElse(NOWHERE)));
    }

    private Partition task(int index) {
        return new TaskPartition(
                index,
                partitions(work, lanes.of(index).map(lane -> firstWork + lane)),
                models.stream()
                        .map(model -> partitions(model, lanes.shardsOf(index)))
                        .toArray(Partition[][]::new));
    }

    private static Partition[] partitions(RDD<?> parent, IntStream indices) {
        Partition[] all = parent.partitions();
        return indices.mapToObj(index -> all[index]).toArray(Partition[]::new);
    }

    @Override
    public scala.collection.Iterator<R> compute(Partition split, TaskContext context) {
        TaskPartition task = (TaskPartition) split;
        List<Iterator<T>> items = Arrays.stream(task.work())
                .map(lane -> SparkTypes.asJava(work.iterator(lane, context)))
                .toList();
        List<Iterable<WeightShard>> weights = IntStream.range(0, models.size())
                .<Iterable<WeightShard>>mapToObj(model -> new GatheredShards(
                        models.get(model), List.of(task.models()[model]), context, GatheredShards.AT_ONCE))
                .toList();
        return SparkTypes.asScala(
                function.apply(lanes.node(task.index()), lanes.firstLane(task.index()), items, weights));
    }

    private static List<Dependency<?>> dependencies(
            RDD<?> work, int firstWork, List<RDD<WeightShard>> models, Lanes lanes) {
        List<Dependency<?>> all = new ArrayList<>();
        all.add(new ParentPartitions<>(work, task -> lanes.of(task).map(lane -> firstWork + lane)));
        models.forEach(model -> all.add(new ParentPartitions<>(model, lanes::shardsOf)));
        return all;
    }

    /** A task with its parent partitions, which it must carry because executors cannot list an RDD's partitions. */
    private record TaskPartition(int index, Partition[] work, Partition[][] models) implements Partition {
        @Override
        public boolean equals(Object other) {
            return other instanceof TaskPartition task && task.index == index;
        }

        @Override
        public int hashCode() {
            return index;
        }
    }
}
