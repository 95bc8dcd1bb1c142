package org.waggle.curation.preference;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import org.waggle.curation.preference.Decision.Action;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Treats pairs by their preference strength μ, the mean margin of an ensemble, as in Secrets of RLHF II
 * (arXiv:2401.06080): the weakest are flipped, the next weakest get a smoothed label, and all get the adaptive margin
 * max(0, μ) in their new order.
 *
 * <p>The paper flips a fixed share, which would corrupt clean data. Here a flip also needs μ &lt; -σ, where σ is the
 * deviation of the members' margins, or 0 for a single model.
 *
 * @param flipUpTo highest strength that may be flipped
 * @param softenUpTo strength below which labels are smoothed
 */
record StrengthRule(double flipUpTo, double softenUpTo) implements Rule {
    /** Strengths are rounded to this many decimals, both for the quantiles and for the comparison with them. */
    static final int DECIMALS = 4;

    private static final double SMOOTHED = 0.9;

    @Override
    public Decision decide(Evidence pair) {
        double strength = pair.strength();
        double deviation = Double.isNaN(pair.deviation()) ? 0 : pair.deviation();
        double rounded = BigDecimal.valueOf(strength)
                .setScale(DECIMALS, RoundingMode.HALF_UP)
                .doubleValue();
        if (rounded <= flipUpTo && strength < -deviation) {
            return new Decision(
                    Action.FLIPPED, "the reward contradicts the label", targets(pair.probability(), -strength));
        }
        // An LLM judge or a rule gives many pairs one strength. Where that supports their labels, none is the weaker.
        if (rounded < softenUpTo || (rounded <= softenUpTo && rounded <= 0)) {
            return new Decision(
                    Action.SOFTENED,
                    "the preference is weak",
                    targets(Math.min(SMOOTHED, pair.probability()), strength));
        }
        return new Decision(Action.KEPT, "the preference is strong", targets(pair.probability(), strength));
    }

    @Override
    public Map<String, Double> unchanged(double probability) {
        return targets(probability, 0);
    }

    private static Map<String, Double> targets(double probability, double strength) {
        return Map.of(RowTask.PROBABILITY, probability, RowTask.MARGIN, Math.max(0, strength));
    }
}
