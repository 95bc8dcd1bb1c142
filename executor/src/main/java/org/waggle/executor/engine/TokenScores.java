package org.waggle.executor.engine;

import java.util.stream.Stream;

/**
 * A policy's outputs for the scored tokens of a {@link TokenBatch}, in their order.
 *
 * @param logp log-probability under the softmax of logits / temperature, [N]; 0 without an LM head
 * @param entropy entropy of that softmax in nats, [N]; 0 without an LM head
 * @param values value head outputs for the prefix before each token, [values][N]
 * @param means of each token's Gaussian, [N][dimensions], for a closed-form KL divergence; empty for text
 * @param top1 1 where no token is more likely, else 0, [N]; empty if the policy has no vocabulary to rank
 * @param teacher the comparison with the batch's teacher; empty arrays if it has none
 */
public record TokenScores(
        float[] logp, float[] entropy, float[][] values, float[][] means, float[] top1, Teacher.Scores teacher) {
    /** Scores without top-1 flags. */
    public TokenScores(float[] logp, float[] entropy, float[][] values, float[][] means) {
        this(logp, entropy, values, means, new float[0], Teacher.Scores.NONE);
    }

    /** Returns whether all log-probabilities, entropies and values are finite. */
    public boolean areFinite() {
        return Stream.concat(Stream.of(logp, entropy), Stream.of(values)).allMatch(TokenScores::areFinite);
    }

    /** Returns whether all the values are finite. */
    public static boolean areFinite(float[] values) {
        for (float value : values) {
            if (!Float.isFinite(value)) {
                return false;
            }
        }
        return true;
    }
}
