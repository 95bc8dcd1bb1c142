package org.waggle.executor.gradient;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.policy.OpenPolicy;

/**
 * Computes the token scores that an inference server does not return, in a forward pass of the trainer's policy.
 *
 * @param microBatchTokens largest number of computed tokens of a pass
 */
public record TrainerScores(int microBatchTokens) implements Serializable {
    /** Returns the log-probability of each token but the first, at temperature 1. */
    public static float[] logp(Policy policy, int[] tokens) {
        TokenBatch batch = TokenBatch.of(List.of(tokens), new int[] {1});
        return policy.score(batch, 1).logp();
    }

    /**
     * Sets the entropies of all completions. If the sampling settings exclude tokens, it also sets the unfiltered
     * log-probabilities, so the policy must then be the version that sampled.
     *
     * @param groups at least one, all sampled with the same settings
     */
    public List<Group> noted(OpenPolicy policy, List<Group> groups) {
        SamplingSettings settings = groups.get(0).settings();
        TokenScores[] scores = score(policy, SampledSequences.of(groups), settings.scoringTemperature());
        return SampledSequences.noted(groups, (index, completion) -> {
            TokenTrace trace = completion.trace();
            float[] logp = settings.excludesTokens() ? masked(scores[index].logp(), trace) : trace.logpPolicy();
            return completion.with(new TokenTrace(
                    trace.logpSampled(),
                    logp,
                    masked(scores[index].entropy(), trace),
                    trace.trained(),
                    trace.values()));
        });
    }

    /** Sets the scores of untrained tokens, such as an environment's observations, to 0 in place. */
    private static float[] masked(float[] scores, TokenTrace trace) {
        for (int token = 0; token < scores.length; token++) {
            scores[token] = trace.trained()[token] ? scores[token] : 0;
        }
        return scores;
    }

    /** Returns log-probabilities and entropies, [sequences]. */
    TokenScores[] score(OpenPolicy policy, List<TrainingSequence> sequences, double temperature) {
        TokenScores[] each = new TokenScores[sequences.size()];
        MicroBatches.forEach(microBatchTokens, policy.policy(), sequences, micro -> {
            TokenScores all = new MicroBatch(micro, 0).scoredBy(policy, temperature);
            int from = 0;
            for (TrainingItem item : micro) {
                int to = from + item.sequences().get(0).tokens().length;
                each[item.samples()[0]] = new TokenScores(
                        Arrays.copyOfRange(all.logp(), from, to),
                        Arrays.copyOfRange(all.entropy(), from, to),
                        new float[0][],
                        new float[0][]);
                from = to;
            }
        });
        return each;
    }
}
