package org.waggle.driver.train.stage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.GroupCodec;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.ScoredGroup;
import org.waggle.driver.spark.Actions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.Placement;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.GroupAssignment;
import org.waggle.executor.learn.advantage.MappableBatch;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.score.ScoreWorker;
import scala.Tuple2;

/** Computes the rewards of every group and caches the result, so that neither sampling nor scoring runs twice. */
public final class ScoreStage {
    private final RunContext context;
    private final Placement placement;

    public ScoreStage(RunContext context) {
        this.context = context;
        this.placement = context.placement();
    }

    /**
     * Scores groups and waits for the result.
     *
     * @param workers each node's scoring worker, [nodes]
     * @param groups Arrow batches of groups; each group must be entirely in one partition
     */
    public Scored run(List<ScoreWorker> workers, JavaRDD<ArrowBatch> groups) {
        String run = context.run();
        List<ScoreWorker> answered = context.code().inScript().training(workers, groups);
        JavaRDD<ArrowBatch> scoring = placement.scoring(groups.mapPartitions(batches -> {
            // An executor that only scores opens no policy, which would close the previous reward models.
            PolicyCache.shared().enter(run);
            List<Group> rows = Batches.rows(batches, GroupCodec::decode);
            rows.sort(Comparator.comparing(Group::id));
            return encoded(ScoreWorker.score(answered, rows)).iterator();
        }));
        JavaRDD<ArrowBatch> scored = Transfers.persist(scoring, context.storage());
        return new Scored(scored, summaries(scored), List.of(), () -> {});
    }

    /** Merges a step's sampling rounds, joining each group's completions. Closing the result closes the rounds. */
    public Scored merged(List<Scored> rounds) {
        if (rounds.size() == 1) {
            return rounds.get(0);
        }
        // Each round spreads its own groups evenly, so the parts of a group can be in different partitions.
        GroupAssignment assignment = GroupAssignment.of(
                rounds.stream().flatMap(round -> round.summaries().stream()).toList(),
                GroupSummary::id,
                GroupSummary::drawn,
                context.lanes().count());
        JavaRDD<Tuple2<Integer, ArrowBatch>> parts = rounds.stream()
                .map(Scored::batches)
                .reduce(JavaRDD::union)
                .orElseThrow()
                .flatMap(batch -> byTask(ScoredGroupCodec.decode(batch), assignment));
        JavaRDD<ArrowBatch> all = placement.scoring(joined(parts, assignment));
        return new Scored(all, summaries(all), List.copyOf(rounds), () -> {});
    }

    /** Encodes scored groups, or parts of groups, as Arrow batches that are keyed by their task. */
    public static Iterator<Tuple2<Integer, ArrowBatch>> byTask(List<ScoredGroup> parts, GroupAssignment assignment) {
        return Batches.byBucket(
                parts,
                part -> assignment.task(part.group().id()),
                part -> Batches.attachedBytes(part.group()),
                ScoredGroupCodec::encode);
    }

    /** Shuffles the result of {@link #byTask}, and joins the parts of each group in the order of their samples. */
    public static JavaRDD<ArrowBatch> joined(JavaRDD<Tuple2<Integer, ArrowBatch>> parts, GroupAssignment assignment) {
        return Transfers.byPartition(parts, assignment.tasks()).mapPartitions(batches -> {
            SortedMap<GroupId, ScoredGroup> groups = new TreeMap<>();
            Batches.rows(batches, ScoredGroupCodec::decode).stream()
                    .sorted(Comparator.comparingInt(
                            part -> part.group().completions().get(0).sample()))
                    .forEachOrdered(part -> groups.merge(part.group().id(), part, ScoredGroup::followedBy));
            return encoded(List.copyOf(groups.values())).iterator();
        });
    }

    private static List<ArrowBatch> encoded(List<ScoredGroup> groups) {
        return Batches.split(groups, scored -> Batches.attachedBytes(scored.group()), ScoredGroupCodec::encode);
    }

    /** Collects the summaries of scored groups on the driver, sorted by id. */
    public static List<GroupSummary> summaries(JavaRDD<ArrowBatch> scored) {
        JavaRDD<GroupSummary> summaries = scored.flatMap(batch -> ScoredGroupCodec.decode(batch).stream()
                .map(ScoredGroup::summary)
                .iterator());
        return Transfers.collectSorted(summaries, Comparator.comparing(GroupSummary::id));
    }

    /**
     * Scored groups, cached by Spark until closed.
     *
     * @param batches Arrow batches of scored groups
     * @param summaries their summaries on the driver, sorted by id
     * @param parts the results merged into this one, which are closed with it
     * @param others releases the groups received from other nodes
     */
    public record Scored(JavaRDD<ArrowBatch> batches, List<GroupSummary> summaries, List<Scored> parts, Runnable others)
            implements AutoCloseable {
        /**
         * Returns a cached copy without lineage, and closes the original. Spark cannot recompute the copy, so losing it
         * rolls the run back.
         */
        public Scored withoutLineage(StorageLevel level) {
            JavaRDD<ArrowBatch> copy = Transfers.persist(batches.map(batch -> batch), level);
            copy.rdd().localCheckpoint();
            Actions.compute(copy);
            close();
            return new Scored(copy, summaries, List.of(), () -> {});
        }

        /**
         * Returns these groups together with groups received from other nodes.
         *
         * @param received Arrow batches of scored groups
         * @param theirs the summaries of the received groups
         * @param done releases the received groups
         */
        public Scored and(JavaRDD<ArrowBatch> received, List<GroupSummary> theirs, Runnable done) {
            List<GroupSummary> all = new ArrayList<>(summaries);
            all.addAll(theirs);
            all.sort(Comparator.comparing(GroupSummary::id));
            return new Scored(batches.union(received), all, List.of(this), done);
        }

        /**
         * Returns the batch of groups that a node sampled or received.
         *
         * @param picks the completions selected for training, for all nodes
         */
        public MappableBatch of(int node, List<Pick> picks) {
            return new ScoredBatch(
                    node,
                    summaries.stream()
                            .filter(summary -> summary.id().node() == node)
                            .toList(),
                    picks,
                    batches);
        }

        @Override
        public void close() {
            Transfers.discard(batches);
            parts.forEach(Scored::close);
            others.run();
        }
    }
}
