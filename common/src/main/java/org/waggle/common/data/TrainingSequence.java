package org.waggle.common.data;

import java.util.Map;
import java.util.TreeMap;

/**
 * One sequence of a training item: a prompt, its completion, and the per-token inputs of the loss.
 *
 * @param promptTokens [prompt tokens], at least one
 * @param tokens completion, [tokens]
 * @param oldLogp log-probability under the policy that sampled it, [tokens]
 * @param advantage advantage of each token, [tokens]
 * @param trained loss mask, [tokens]
 * @param critic the critic's training targets; {@link ValueTargets#NONE} without a critic
 * @param attachments non-token inputs that the policy needs to score it, by name
 */
public record TrainingSequence(
        int[] promptTokens,
        int[] tokens,
        float[] oldLogp,
        float[] advantage,
        boolean[] trained,
        ValueTargets critic,
        Map<String, Attachment> attachments) {
    /** Creates a text-only sequence, without attachments. */
    public TrainingSequence(
            int[] promptTokens,
            int[] tokens,
            float[] oldLogp,
            float[] advantage,
            boolean[] trained,
            ValueTargets critic) {
        this(promptTokens, tokens, oldLogp, advantage, trained, critic, Map.of());
    }

    /** A sequence without critic targets. */
    public TrainingSequence(int[] promptTokens, int[] tokens, float[] oldLogp, float[] advantage, boolean[] trained) {
        this(promptTokens, tokens, oldLogp, advantage, trained, ValueTargets.NONE);
    }

    /** Returns a copy with further attachments. */
    public TrainingSequence with(Map<String, Attachment> more) {
        Map<String, Attachment> all = new TreeMap<>(attachments);
        all.putAll(more);
        return more.isEmpty()
                ? this
                : new TrainingSequence(promptTokens, tokens, oldLogp, advantage, trained, critic, all);
    }

    /** Returns the number of prompt and completion tokens. */
    public int totalLength() {
        return promptTokens.length + tokens.length;
    }

    /** Number of tokens that count in the loss. */
    public int trainedTokens() {
        return TokenTrace.count(trained);
    }
}
