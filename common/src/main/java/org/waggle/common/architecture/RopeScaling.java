package org.waggle.common.architecture;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.failure.Check;

/** How a rotary embedding is stretched beyond the length that a model was first trained on. */
public sealed interface RopeScaling extends Serializable {
    /**
     * Returns a feature pair's rotation angle per position, in radians. Each operation is done in float32, to round as
     * transformers does.
     */
    float inverseFrequency(Pair pair);

    /** Returns the factor that multiplies the rotary embedding's cosines and sines. */
    default double attentionFactor() {
        return 1;
    }

    /** Returns the context length in tokens, given {@code max_position_embeddings}. */
    default int maxPositions(int configured) {
        return configured;
    }

    /**
     * Two features of a head that rotate together.
     *
     * @param index in [0, features / 2)
     * @param features number of a head's features that rotate
     * @param theta base of the frequencies
     */
    record Pair(int index, int features, double theta) {
        /** Positions per radian, before scaling. */
        float period() {
            return (float) Math.pow(theta, (float) (2 * index) / features);
        }
    }

    /** Type {@code default}: no scaling. */
    record None() implements RopeScaling {
        @Override
        public float inverseFrequency(Pair pair) {
            return 1f / pair.period();
        }
    }

    /**
     * Type {@code linear}: every frequency divided by a factor (arXiv:2306.15595).
     *
     * @param factor how much longer sequences may be, above 0
     */
    record Linear(double factor) implements RopeScaling {
        public Linear {
            Check.positive("factor", factor);
        }

        @Override
        public float inverseFrequency(Pair pair) {
            return 1f / pair.period() / (float) factor;
        }
    }

    /**
     * Type {@code llama3}: low frequencies are divided by the factor, high ones kept, and the rest interpolated
     * (arXiv:2407.21783).
     *
     * @param factor divides the frequencies with wavelengths above {@code originalPositions / lowFrequencyFactor}
     * @param lowFrequencyFactor original context length divided by the longest interpolated wavelength
     * @param highFrequencyFactor original context length divided by the shortest interpolated wavelength
     * @param originalPositions original context length in tokens
     */
    record Llama3(double factor, double lowFrequencyFactor, double highFrequencyFactor, int originalPositions)
            implements RopeScaling {
        public Llama3 {
            Check.positive("factor", factor);
            Check.positive("low_freq_factor", lowFrequencyFactor);
            Check.that(
                    highFrequencyFactor > lowFrequencyFactor,
                    "high_freq_factor",
                    highFrequencyFactor,
                    "must be > low_freq_factor " + lowFrequencyFactor);
            Check.positive("original_max_position_embeddings", originalPositions);
        }

        @Override
        public float inverseFrequency(Pair pair) {
            float inverseFrequency = 1f / pair.period();
            float wave = (float) (2 * Math.PI) / inverseFrequency;
            if (wave > (float) (originalPositions / lowFrequencyFactor)) {
                return inverseFrequency / (float) factor;
            }
            if (wave < (float) (originalPositions / highFrequencyFactor)) {
                return inverseFrequency;
            }
            float kept = (originalPositions / wave - (float) lowFrequencyFactor)
                    / (float) (highFrequencyFactor - lowFrequencyFactor);
            return (1 - kept) * inverseFrequency / (float) factor + kept * inverseFrequency;
        }
    }

    /**
     * Type {@code yarn}: low frequencies are divided by the factor and high ones kept, with a linear ramp between them
     * (arXiv:2309.00071).
     *
     * @param factor ratio of the extended context length to the original one
     * @param originalPositions original context length in tokens
     * @param betaFast pairs with more turns in the original context keep their frequency
     * @param betaSlow pairs with fewer turns are divided by the whole factor
     * @param truncate whether the ramp's ends are rounded outward to integers
     * @param attentionFactor multiplies cosine and sine
     */
    record Yarn(
            double factor,
            int originalPositions,
            double betaFast,
            double betaSlow,
            boolean truncate,
            double attentionFactor)
            implements RopeScaling {
        public Yarn {
            Check.positive("factor", factor);
            Check.positive("original_max_position_embeddings", originalPositions);
            Check.positive("beta_fast", betaFast);
            Check.positive("beta_slow", betaSlow);
            Check.positive("attention_factor", attentionFactor);
        }

        @Override
        public float inverseFrequency(Pair pair) {
            Check.that(pair.theta() > 1, "rope_theta", pair.theta(), "must be > 1 for YaRN");
            double fast = indexWithTurns(betaFast, pair);
            double slow = indexWithTurns(betaSlow, pair);
            double low = Math.max(truncate ? Math.floor(fast) : fast, 0);
            double high = Math.min(truncate ? Math.ceil(slow) : slow, pair.features() - 1);
            float ramp = (pair.index() - (float) low) / (float) (high == low ? 0.001 : high - low);
            float kept = 1 - Math.max(0, Math.min(ramp, 1));
            return 1f / ((float) factor * pair.period()) * (1 - kept) + 1f / pair.period() * kept;
        }

        /**
         * Returns the larger of the configured and the extended context length, because Qwen's model cards enable YaRN
         * without raising {@code max_position_embeddings}.
         */
        @Override
        public int maxPositions(int configured) {
            return Math.max(configured, (int) (factor * originalPositions));
        }

        private double indexWithTurns(double turns, Pair pair) {
            return pair.features() * Math.log(originalPositions / (turns * 2 * Math.PI)) / (2 * Math.log(pair.theta()));
        }
    }

    /**
     * Type {@code longrope}, within the original context length (arXiv:2402.13753). In longer sequences transformers
     * changes the frequencies of earlier tokens too, so that sampling and training would disagree.
     *
     * @param shortFactors divides each pair's frequency, [features / 2]
     * @param originalPositions original context length in tokens
     * @param attentionFactor multiplies cosine and sine
     */
    record LongRope(List<Double> shortFactors, int originalPositions, double attentionFactor) implements RopeScaling {
        public LongRope {
            shortFactors.forEach(factor -> Check.positive("short_factor", factor));
            Check.positive("original_max_position_embeddings", originalPositions);
            Check.positive("attention_factor", attentionFactor);
            shortFactors = List.copyOf(shortFactors);
        }

        @Override
        public float inverseFrequency(Pair pair) {
            int pairs = pair.features() / 2;
            Check.that(
                    shortFactors.size() == pairs, "short_factor", shortFactors.size() + " values", "must be " + pairs);
            return 1f / (shortFactors.get(pair.index()).floatValue() * pair.period());
        }

        @Override
        public int maxPositions(int configured) {
            return Math.min(configured, originalPositions);
        }
    }
}
