package org.waggle.driver.train.plan;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.warning.Warning;
import org.waggle.driver.spark.Transfers;

/**
 * The training batch of one step.
 *
 * @param items training items as Arrow batches, persisted until closed so that neither an update nor its shuffle
 *     cleanup touches upstream stages; partition {@code (update · nodes + node) · lanes + lane}
 * @param plan the assignment of items to updates and lanes
 * @param batch the groups that the nodes sampled themselves, selected or not; empty if nothing was sampled
 * @param numbers additional metrics from building the batch, by name
 * @param temperature divides the logits, as it did when sampling
 * @param fresh whether any rollouts in it were sampled by the run's policies for this step; false for recorded ones
 * @param states the components' state for the next step
 * @param valueBiases the bias that a new critic gets before the first update, by node; the items already assume it
 * @param findings what to tell the user about the batch
 * @param source releases the upstream data when closed
 */
public record Experience(
        JavaRDD<ArrowBatch> items,
        TrainingPlan plan,
        List<GroupSummary> batch,
        SortedMap<String, Double> numbers,
        double temperature,
        boolean fresh,
        ComponentStates states,
        Map<Integer, Float> valueBiases,
        Findings findings,
        Source source)
        implements AutoCloseable {
    /** Lines to print after the step, and warnings that the step's metrics cannot show. */
    public record Findings(List<String> lines, List<Warning> warnings) {
        /** Nothing to tell. */
        public static final Findings NONE = new Findings(List.of(), List.of());
    }

    /** A handle to the upstream data from which the items were built. */
    @FunctionalInterface
    public interface Source extends AutoCloseable {
        @Override
        void close();
    }

    @Override
    public void close() {
        Transfers.discard(items);
        source.close();
    }
}
