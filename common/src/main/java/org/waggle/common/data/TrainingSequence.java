package org.waggle.common.data;

import java.util.Map;

/**
 * One sequence of a training item: a prompt, its completion, and what the loss needs of each completion token.
 *
 * @param promptTokens [prompt tokens], at least one
 * @param tokens completion, [tokens]
 * @param oldLogp log-probability under the policy that sampled it, [tokens]
 * @param advantage advantage of each token, [tokens]
 * @param trained true where the token counts in the loss, [tokens]
 * @param critic what a critic learns of it; {@link ValueTargets#NONE} without one
 * @param attachments what the policy needs besides tokens to score it, by name
 */
public record TrainingSequence(
        int[] promptTokens,
        int[] tokens,
        float[] oldLogp,
        float[] advantage,
        boolean[] trained,
        ValueTargets critic,
        Map<String, Attachment> attachments) {
    /** A sequence of text. */
    public TrainingSequence(
            int[] promptTokens,
            int[] tokens,
            float[] oldLogp,
            float[] advantage,
            boolean[] trained,
            ValueTargets critic) {
        this(promptTokens, tokens, oldLogp, advantage, trained, critic, Map.of());
    }

    /** A sequence that no critic learns of. */
    public TrainingSequence(int[] promptTokens, int[] tokens, float[] oldLogp, float[] advantage, boolean[] trained) {
        this(promptTokens, tokens, oldLogp, advantage, trained, ValueTargets.NONE);
    }

    /** Prompt and completion together. */
    public int totalLength() {
        return promptTokens.length + tokens.length;
    }

    /** Number of tokens that count in the loss. */
    public int trainedTokens() {
        int count = 0;
        for (boolean token : trained) {
            count += token ? 1 : 0;
        }
        return count;
    }
}
