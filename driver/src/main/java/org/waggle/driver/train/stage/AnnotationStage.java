package org.waggle.driver.train.stage;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.Placement;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.ScoreStage.Scored;

/**
 * Annotates already scored groups with values that need the trainer's weights, such as entropies and critic values.
 *
 * @param context of a run with one node
 */
public record AnnotationStage(RunContext context) {

    /**
     * Returns the annotated groups. Closing the result also closes {@code scored}. Runs no job for {@code NO_NOTES}.
     */
    public Scored run(Scored scored, Policies policies, RolloutStage.Notes notes) {
        if (RolloutStage.NO_NOTES.equals(notes)) {
            return scored;
        }
        return run(
                scored,
                List.of(policies.weights()),
                new LaneWork(new LaneReference.Itself(PolicyGather.of(context, policies)), notes));
    }

    /** Like {@link #run}, but annotates with a phase's reference policy. */
    public Scored withReference(Scored scored, Policies policies, ReferenceRecipe reference, RolloutStage.Notes notes) {
        return run(
                scored,
                policies.withReferenceWeights(),
                new LaneWork(LaneReference.of(context, policies, reference), notes));
    }

    private Scored run(Scored scored, List<JavaRDD<WeightShard>> weights, LaneWork lane) {
        JavaRDD<ArrowBatch> groups = context.placement().apartFromScoring(scored.batches());
        GatherRdd.Lanes lanes = new GatherRdd.Lanes(
                1, groups.getNumPartitions(), context.engine().shards());
        JavaRDD<ArrowBatch> noted = context.inLanes(GatherRdd.of(groups, 0, weights, lanes, lane));
        JavaRDD<ArrowBatch> annotated =
                Transfers.persist(context.span() == 1 ? noted : Placement.apart(noted), context.storage());
        return new Scored(annotated, ScoreStage.summaries(annotated), List.of(scored), () -> {});
    }

    private record LaneWork(LaneReference model, RolloutStage.Notes notes)
            implements GatherRdd.LaneFunction<ArrowBatch, ArrowBatch> {
        @Override
        public Iterator<ArrowBatch> apply(
                int node, int lane, Iterator<ArrowBatch> work, List<Iterable<WeightShard>> weights) {
            List<ScoredGroup> scored = Batches.rows(work, ScoredGroupCodec::decode);
            List<Group> groups = scored.stream().map(ScoredGroup::group).toList();
            List<Group> noted = groups.isEmpty()
                    ? groups
                    : model.use(node, weights, open -> notes.of(Objects.requireNonNull(open), groups));
            List<ScoredGroup> annotated = IntStream.range(0, scored.size())
                    .mapToObj(i -> new ScoredGroup(
                            noted.get(i),
                            scored.get(i).channels(),
                            scored.get(i).rewards()))
                    .toList();
            return List.of(ScoredGroupCodec.encode(annotated)).iterator();
        }
    }
}
