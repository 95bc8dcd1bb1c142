package org.waggle.executor.learn.gradient;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.TokenScores;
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
        TokenScores[] scores = new TrainerScores(microBatchTokens).score(initial, sequences, temperature);
        return IntStream.range(0, scores.length)
                .mapToDouble(index -> MicroBatch.trainedSum(scores[index].logp(), 0, sequences.get(index)))
                .toArray();
    }
}
