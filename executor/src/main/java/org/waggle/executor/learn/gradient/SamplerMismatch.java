package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.CorrectionRecipe;

/**
 * Measures the gap between the trainer's and the sampler's log-probabilities of sampled tokens before a step's first
 * update, and applies the recipe's importance sampling correction.
 *
 * @param trainer where the trainer's log-probabilities come from
 */
public record SamplerMismatch(CorrectionRecipe correction, Trainer trainer) implements Serializable {
    /** A source of the log-probabilities under the weights with which the step began. */
    public enum Trainer {
        /** The update's own forward pass, so only a step's first update can use it. */
        CURRENT,
        /** {@link TrainerScores.Note#OLD_LOGP}, which holds for every update. */
        NOTED
    }

    /**
     * Returns a sequence's advantages multiplied by the correction weights.
     *
     * @param logp the current policy's log-probabilities, [tokens]
     * @param report receives {@code sampling/logp_difference/mean} and {@code max} over the trained tokens, and the
     *     fraction of them whose weight differs from the raw importance ratio
     */
    float[] corrected(TrainingSequence sequence, float[] logp, WeightedSums report) {
        if (trainer == Trainer.CURRENT) {
            return weighted(sequence, logp, report);
        }
        // A completion from another node has no note, and the exchange has a correction of its own for it.
        return TrainerScores.oldLogp(sequence.attachments())
                .map(old -> weighted(sequence, old, report))
                .orElse(sequence.advantage());
    }

    private float[] weighted(TrainingSequence sequence, float[] logp, WeightedSums report) {
        float[] advantage = sequence.advantage().clone();
        double sum = 0;
        int changed = 0;
        int sampled = 0;
        for (int token = 0; token < logp.length; token++) {
            // NaN if another policy sampled the token.
            if (sequence.trained()[token] && !Float.isNaN(sequence.oldLogp()[token])) {
                sampled++;
                double difference = (double) logp[token] - sequence.oldLogp()[token];
                double weight = correction.weight(Math.exp(difference));
                advantage[token] *= (float) weight;
                changed += weight == Math.exp(difference) ? 0 : 1;
                sum += Math.abs(difference);
                report.max("sampling/logp_difference/max", Math.abs(difference));
            }
        }
        report.add("sampling/logp_difference/mean", sum, sampled);
        if (!(correction instanceof CorrectionRecipe.None)) {
            report.add("sampling/corrected_ratio", changed, sampled);
        }
        return advantage;
    }
}
