package org.waggle.executor.learn.objective;

/**
 * An estimator of the KL divergence from the reference policy, as a function of one token's gap = ref logp - logp.
 * Neither is ever negative, and neither is clamped. The names are from Schulman, "Approximating KL Divergence", 2020.
 */
public enum KlEstimator {
    /** gap² / 2, as in verl and OpenRLHF. Its value is biased, but on-policy its gradient is not. */
    K2,
    /** exp(gap) - gap - 1, which is unbiased. GRPO (arXiv:2402.03300, equation 4). */
    K3;

    double value(double gap) {
        return switch (this) {
            case K2 -> gap * gap / 2;
            case K3 -> Math.expm1(gap) - gap;
        };
    }

    /** Returns the derivative of {@link #value} with respect to the policy's log-probability. */
    double slope(double gap) {
        return switch (this) {
            case K2 -> -gap;
            case K3 -> -Math.expm1(gap);
        };
    }
}
