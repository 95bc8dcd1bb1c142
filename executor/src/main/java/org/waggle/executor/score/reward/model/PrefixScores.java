package org.waggle.executor.score.reward.model;

import java.io.Serializable;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.executor.learn.gradient.SequenceValues;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.rollout.inference.JudgeModel;

/**
 * Scores every prefix of a policy's completions with a reward model. It reads the policy's own token ids, so the
 * reward's prompt settings do not apply.
 *
 * @param reward a decoder with the policy's vocabulary
 */
public record PrefixScores(ModelReward reward) implements Serializable {

    /**
     * Validates the reward model against a policy.
     *
     * @throws RunException if it is an encoder, or reads the policy's token ids as other text
     */
    public void requireReads(ModelSpec policy, Storage storage) {
        ModelSpec spec = model().read(storage).spec();
        if (spec.isEncoder() || !TokenizerCache.haveSameVocabulary(spec, policy)) {
            throw RunException.input(
                    "Invalid initial-critic: reward model %s cannot read the policy's tokens (must be a decoder with"
                            + " the same vocabulary)",
                    reward.model());
        }
    }

    /**
     * Returns the score before each token and after the last, [sequences][tokens + 1].
     *
     * @param policy the model that sampled them
     * @throws RunException if a sequence exceeds the reward model's context length
     */
    public float[][] of(ModelSpec policy, List<TrainingSequence> sequences) {
        return model().use(open -> {
            JudgeModel.requireFits(
                    sequences,
                    "the initial critic " + reward.model(),
                    open.spec().text());
            ScoreHead head = ScoreHead.of(reward, open.spec());
            float[][][] logits =
                    new SequenceValues(JudgeModel.MICRO_BATCH_TOKENS).of(open.readingTokensOf(policy), sequences);
            return Stream.of(logits).map(sequence -> scores(head, sequence)).toArray(float[][]::new);
        });
    }

    private JudgeModel model() {
        return reward.localModel().orElseThrow();
    }

    /** Reduces the logits, [labels][tokens + 1], to one score per position, [tokens + 1]. */
    private float[] scores(ScoreHead head, float[][] logits) {
        float[] scores = new float[logits[0].length];
        for (int token = 0; token < scores.length; token++) {
            int at = token;
            scores[at] = (float)
                    head.score(Stream.of(logits).mapToDouble(label -> label[at]).toArray(), reward.output());
        }
        return scores;
    }
}
