package org.waggle.executor.learn.gradient;

import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Scores sampled completions under the model that training began with.
 *
 * @param initial that model
 * @param microBatchTokens largest number of computed tokens of a pass
 */
public record InitialLogProbs(OpenPolicy initial, int microBatchTokens) {
    /**
     * Adds {@link Completion#INITIAL_LOGP} and {@link Completion#INITIAL_LOG_RATIO} to every completion.
     *
     * @param groups at least one, all sampled with the same settings
     */
    public List<Group> addedTo(List<Group> groups) {
        List<TrainingSequence> sequences = SampledSequences.of(groups);
        double temperature = groups.get(0).settings().scoringTemperature();
        double[] logp = logp(sequences, 1);
        double[] tempered = temperature == 1 ? logp : logp(sequences, temperature);
        return SampledSequences.noted(
                groups,
                (index, completion) -> completion
                        .with(Completion.INITIAL_LOGP, Double.toString(logp[index]))
                        .with(
                                Completion.INITIAL_LOG_RATIO,
                                Double.toString(completion.trace().logp() - tempered[index])));
    }

    private double[] logp(List<TrainingSequence> sequences, double temperature) {
        double[] sums = new double[sequences.size()];
        MicroBatches.forEach(microBatchTokens, initial.policy(), sequences, micro -> {
            float[] logp =
                    new MicroBatch(micro, 0).scoredBy(initial, temperature).logp();
            int from = 0;
            for (TrainingItem item : micro) {
                boolean[] trained = item.sequences().get(0).trained();
                for (int token = 0; token < trained.length; token++) {
                    sums[item.samples()[0]] += trained[token] ? logp[from + token] : 0;
                }
                from += trained.length;
            }
        });
        return sums;
    }
}
