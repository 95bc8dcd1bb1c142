package org.waggle.driver.train.plan;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.GroupSummary;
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
 * @param findings lines about the batch, to print after the step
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
        List<String> findings,
        Source source)
        implements AutoCloseable {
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
