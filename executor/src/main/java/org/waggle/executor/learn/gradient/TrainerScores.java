package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Computes token scores that the sampler does not provide, in a forward pass of the trainer's policy.
 *
 * @param microBatchTokens largest number of computed tokens of a pass
 */
public record TrainerScores(int microBatchTokens) implements Serializable {
    /** Name of the attachment that holds {@link Note#OLD_LOGP}. */
    static final String OLD_LOGP = "old_logp";

    /** What is recorded of the forward pass. */
    public enum Note {
        /**
         * What an inference server does not return: the entropies, and the unfiltered log-probabilities if the sampling
         * settings exclude tokens. The policy must then be the version that sampled.
         */
        TRACE,
        /** The log-probabilities, beside the sampler's, for {@link TrainerScores#oldLogp}. */
        OLD_LOGP
    }

    /** Returns the log-probability of each token but the first, at temperature 1. */
    public static float[] logp(Policy policy, int[] tokens) {
        TokenBatch batch = TokenBatch.of(List.of(tokens), new int[] {1});
        return policy.score(batch, 1).logp();
    }

    /**
     * Returns the log-probabilities of {@link Note#OLD_LOGP} in a completion's or a sequence's attachments, [tokens].
     */
    static Optional<float[]> oldLogp(Map<String, Attachment> attachments) {
        return Optional.ofNullable(attachments.get(OLD_LOGP)).map(Attachment::floats);
    }

    /** Returns the groups with {@link Note#TRACE}. */
    public List<Group> noted(OpenPolicy policy, List<Group> groups) {
        return noted(policy, groups, Set.of(Note.TRACE));
    }

    /**
     * Returns the groups with these notes on all completions.
     *
     * @param groups at least one, all sampled with the same settings
     */
    public List<Group> noted(OpenPolicy policy, List<Group> groups, Set<Note> notes) {
        SamplingSettings settings = groups.get(0).settings();
        TokenScores[] scores = score(policy, SampledSequences.of(groups), settings.scoringTemperature());
        return SampledSequences.noted(groups, (index, completion) -> {
            Completion traced =
                    notes.contains(Note.TRACE) ? withTrace(completion, scores[index], settings) : completion;
            return notes.contains(Note.OLD_LOGP) ? withOldLogp(traced, scores[index].logp()) : traced;
        });
    }

    private static Completion withTrace(Completion completion, TokenScores scores, SamplingSettings settings) {
        TokenTrace trace = completion.trace();
        float[] logp = settings.excludesTokens() ? masked(scores.logp(), trace) : trace.logpPolicy();
        return completion.with(new TokenTrace(
                trace.logpSampled(), logp, masked(scores.entropy(), trace), trace.trained(), trace.values()));
    }

    private static Completion withOldLogp(Completion completion, float[] logp) {
        return completion.attaching(OLD_LOGP, Attachment.of(masked(logp, completion.trace())));
    }

    /** Sets the scores of untrained tokens, such as an environment's observations, to 0 in place. */
    private static float[] masked(float[] scores, TokenTrace trace) {
        for (int token = 0; token < scores.length; token++) {
            scores[token] = trace.trained()[token] ? scores[token] : 0;
        }
        return scores;
    }

    /** Returns log-probabilities and entropies, [sequences]. */
    public TokenScores[] score(OpenPolicy policy, List<TrainingSequence> sequences, double temperature) {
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
