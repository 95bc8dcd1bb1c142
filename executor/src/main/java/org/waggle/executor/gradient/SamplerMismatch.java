package org.waggle.executor.gradient;

import java.io.Serializable;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.CorrectionRecipe;

/**
 * Measures the gap between the trainer's and the sampler's log-probabilities of sampled tokens before a step's first
 * update, and applies the recipe's importance sampling correction.
 */
public record SamplerMismatch(CorrectionRecipe correction) implements Serializable {
    /**
     * Returns a sequence's advantages multiplied by the correction weights.
     *
     * @param logp the trainer's log-probabilities, [tokens]
     * @param report receives {@code sampling/logp_difference/mean} and {@code max} over the trained tokens, and the
     *     fraction of them whose weight differs from the raw importance ratio
     */
    float[] corrected(TrainingSequence sequence, float[] logp, WeightedSums report) {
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
