package org.waggle.executor.rollout.vllm;

import java.io.Serializable;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.learn.gradient.TrainerScores;

/**
 * A fixed sequence whose log-probabilities identify a policy version.
 *
 * @param tokens [n]
 * @param logp the trainer's log-probability of each token but the first, at temperature 1, [n - 1]
 */
public record VersionProbe(int[] tokens, float[] logp) implements Serializable {
    private static final int SHORTEST = 32;
    private static final int LONGEST = 64;

    /**
     * Creates a probe from the policy's log-probabilities of a prompt's last tokens. A short prompt is repeated to
     * lengthen the probe.
     */
    public static VersionProbe of(Policy policy, int[] prompt) {
        int from = Math.max(0, prompt.length - LONGEST);
        int[] tokens = new int
                [Math.min(
                        Math.max(SHORTEST, prompt.length - from),
                        policy.shape().asText().maxPositions() - 1)];
        Arrays.setAll(tokens, i -> prompt[(from + i) % prompt.length]);
        return new VersionProbe(tokens, TrainerScores.logp(policy, tokens));
    }

    /** Returns the mean absolute difference from other log-probabilities of the same tokens, in nats. */
    double distance(float[] other) {
        return IntStream.range(0, logp.length)
                .mapToDouble(i -> Math.abs(logp[i] - other[i]))
                .average()
                .orElse(0);
    }
}
