package org.waggle.driver.train.stage.heldout;

import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import org.apache.spark.TaskContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.recipe.ValidationRecipe;
import org.waggle.common.spi.Objective;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.LaneReference;
import org.waggle.driver.train.stage.PolicyGather;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.GradientWorker;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Computes an objective on held-out examples, without gradients. Each lane takes a range of consecutive batches, and
 * holds one at a time. The batches do not depend on the number of lanes.
 *
 * @param policies the policies that are evaluated
 */
public record ValidationStage(RunContext context, Policies policies, LaneReference reference) {
    static final String SKIPPED = "skipped";

    private static final String LOSS = BatchMeans.LOSS;

    /** Converts held-out examples to training items, on an executor. */
    public interface Items extends Serializable {
        /** Returns the usable examples in [from, to). */
        Batch between(ModelSpec model, long from, long to);
    }

    /** The items of a number of examples, of which an item may hold several. */
    public record Batch(List<TrainingItem> items, int examples) {}

    /** Evaluates policies against the reference that they train with. */
    public ValidationStage(RunContext context, Policies policies, ReferenceRecipe reference) {
        this(context, policies, LaneReference.of(context, policies, reference));
    }

    /** Evaluates policies against reference models that executors load from their files, [nodes]. */
    public ValidationStage(RunContext context, Policies policies, List<Model> references) {
        this(context, policies, InitialModels.of(context, references));
    }

    /** Evaluates policies before a phase's first step, which will copy them if their reference is a copy. */
    public static ValidationStage beforePhase(RunContext context, Policies policies, ReferenceRecipe reference) {
        return reference.isRefreshedAt(1)
                ? new ValidationStage(context, policies, new LaneReference.Itself(PolicyGather.of(context, policies)))
                : new ValidationStage(context, policies, reference);
    }

    /**
     * Evaluates the first held-out examples.
     *
     * @return {@code loss}, the objective's metrics, and {@code skipped} if any example was unusable, [nodes]
     */
    public List<SortedMap<String, Measurement>> run(Guarded<Objective> objective, Items items, long examples) {
        GatherRdd.Lanes lanes = context.lanes();
        List<BatchMeans> parts = Transfers.collect(context.inLanes(GatherRdd.of(
                Transfers.indices(context.spark(), lanes.count()),
                0,
                policies.withReferenceWeights(),
                lanes,
                new LaneWork(
                        objective,
                        items,
                        examples,
                        context.recipe().validation(),
                        PolicyGather.of(context, policies),
                        reference))));
        return context.each(node -> {
            BatchMeans all = new BatchMeans();
            parts.subList(node * lanes.perNode(), (node + 1) * lanes.perNode()).forEach(all::add);
            SortedMap<String, Measurement> measured = all.measurements();
            if (all.weight(LOSS) < examples) {
                measured.put(SKIPPED, new Measurement(examples - all.weight(LOSS), 0));
            }
            return measured;
        });
    }

    private record LaneWork(
            Guarded<Objective> objective,
            Items items,
            long examples,
            ValidationRecipe settings,
            PolicyGather policy,
            LaneReference reference)
            implements GatherRdd.LaneFunction<Integer, BatchMeans> {
        @Override
        public Iterator<BatchMeans> apply(
                int node, int lane, Iterator<Integer> work, List<Iterable<WeightShard>> weights) {
            BatchMeans means = start(lane) == start(lane + 1)
                    ? new BatchMeans()
                    : policy.use(
                            node,
                            weights.get(0),
                            open -> reference.use(node, weights, other -> evaluate(node, lane, open, other)));
            return List.of(means).iterator();
        }

        /** Returns the index of a lane's first example. */
        private long start(int lane) {
            long batches = (examples + settings.batchSize() - 1) / settings.batchSize();
            return batches * lane / policy.engine().lanes() * settings.batchSize();
        }

        private BatchMeans evaluate(int node, int lane, OpenPolicy model, @Nullable OpenPolicy other) {
            ModelSpec spec = policy.nodes().value().specs().get(node);
            BatchMeans means = new BatchMeans();
            for (long from = start(lane); from < start(lane + 1); from += settings.batchSize()) {
                TaskContext.get().killTaskIfInterrupted();
                Batch batch = items.between(spec, from, Math.min(examples, from + settings.batchSize()));
                if (batch.examples() > 0) {
                    add(worker(batch.items()).evaluate(batch.items(), model, other), from, batch.examples(), means);
                }
            }
            return means;
        }

        private GradientWorker worker(List<TrainingItem> batch) {
            BatchTotals totals = new BatchTotals(
                    batch.size(),
                    batch.stream().mapToLong(item -> item.sequences().size()).sum(),
                    batch.stream().mapToLong(TrainingItem::trainedTokens).sum(),
                    1);
            return new GradientWorker(
                    objective, totals, 1, policy.engine().microBatchTokens(), GradientWorker.Ratios.SUPERVISED, null);
        }

        private void add(WeightedSums batch, long first, int size, BatchMeans means) {
            batch.sums().forEach((metric, sumAndWeight) -> {
                double weight = sumAndWeight[1];
                if (metric.equals(LOSS)) {
                    means.addLoss(first, sumAndWeight[0], size);
                } else if (weight > 0) {
                    means.add(
                            metric,
                            sumAndWeight[0] / weight,
                            settings.average() == ValidationRecipe.Average.BATCHES ? 1 : weight);
                }
            });
        }
    }
}
