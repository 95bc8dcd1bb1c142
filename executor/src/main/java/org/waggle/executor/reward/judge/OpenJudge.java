package org.waggle.executor.reward.judge;

import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.executor.policy.OpenPolicy;

/**
 * A judge with its weights in memory.
 *
 * @param policy the model
 * @param padding id of the token that fills, which no judge of transformers reads; -1 for none
 */
record OpenJudge(OpenPolicy policy, int padding) {
    void requireFits(TrainingSequence sequence) {
        int positions = policy.spec().shape().maxPositions();
        if (sequence.totalLength() > positions) {
            throw RunException.input(
                    "Cannot judge %d tokens (must be at most %d, the judge's positions)",
                    sequence.totalLength(), positions);
        }
    }

    /**
     * Tokens of the reply after which the text is judged: all, less those that fill at its end. Many models end a reply
     * by the token that fills, and their judges then speak before it, as transformers has it.
     */
    int end(TrainingSequence sequence) {
        int[] tokens = sequence.tokens();
        int end = tokens.length;
        while (end > 0 && tokens[end - 1] == padding) {
            end--;
        }
        return end;
    }
}
