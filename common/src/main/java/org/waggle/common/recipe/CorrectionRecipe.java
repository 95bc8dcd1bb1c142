package org.waggle.common.recipe;

import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/**
 * Importance sampling correction for the mismatch between sampler and trainer. Samples are off-policy because the two
 * compute slightly different probabilities from the same weights, and a stale sampler has older weights. Each token has
 * the ratio
 *
 * <pre>
 * ρ = exp(trainer's logp - sampler's logp)
 * </pre>
 *
 * <p><em>Truncated importance sampling</em> multiplies the token's advantage by min(ρ, C). <em>Masked importance
 * sampling</em> multiplies it by ρ if ρ ≤ C, and otherwise by 0. Both follow TRL and Yao et al., "Your Efficient RL
 * Framework Secretly Brings You Off-Policy RL Training", 2025. As in TRL, the KL penalty is not weighted.
 *
 * <p>The trainer's logp is that of the weights with which the step began. With several updates per step, it is also the
 * old logp of the objective's ratios, so ρ is the same in all of them, as in verl and OpenRLHF.
 */
public sealed interface CorrectionRecipe extends Component {
    /** Returns the multiplier for the advantage of a token with this importance ratio. */
    double weight(double ratio);

    @Doc("No importance sampling correction.")
    record None() implements CorrectionRecipe {
        @Override
        public double weight(double ratio) {
            return 1;
        }
    }

    @Doc("Truncated importance sampling: multiplies advantages by the capped trainer-to-sampler probability"
            + " ratio.")
    record Truncated(
            @Doc("Cap on the importance ratio, >= 1.") double threshold) implements CorrectionRecipe {
        public Truncated {
            check(threshold);
        }

        @Override
        public double weight(double ratio) {
            return Math.min(ratio, threshold);
        }
    }

    @Doc("Masked importance sampling: like truncated, but masks tokens whose ratio exceeds the threshold.")
    record Masked(
            @Doc("Importance ratio above which a token is masked, >= 1.")
            double threshold) implements CorrectionRecipe {
        public Masked {
            check(threshold);
        }

        @Override
        public double weight(double ratio) {
            return ratio <= threshold ? ratio : 0;
        }
    }

    private static void check(double threshold) {
        Check.that(threshold >= 1 && Double.isFinite(threshold), "threshold", threshold, "must be >= 1");
    }
}
