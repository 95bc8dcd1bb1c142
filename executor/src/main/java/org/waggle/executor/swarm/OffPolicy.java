package org.waggle.executor.swarm;

import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/**
 * An off-policy correction for completions sampled by another node.
 *
 * <p>SAPO (arXiv:2509.08721) applies none: its code uses a ratio of 1. Given the sequence-level importance ratio
 *
 * <pre>
 * ρ = exp(receiver's summed logp - sender's summed logp)
 * </pre>
 *
 * <p>a completion's loss can be weighted by a function of ρ, if the sender published its sum.
 */
public sealed interface OffPolicy extends Component {
    /**
     * Returns whether the old log-probabilities are computed by the receiver's policy when a completion arrives.
     * Otherwise every importance ratio is 1.
     */
    default boolean comparesWithArrival() {
        return true;
    }

    /** Returns whether the sender's summed log-probability is required. */
    default boolean needsSender() {
        return false;
    }

    /** Returns the loss weight of a completion with the given importance ratio. */
    default double weight(double ratio) {
        return 1;
    }

    @Doc("No correction: external tokens are treated as on-policy (ratio 1) in every update.")
    record None() implements OffPolicy {
        @Override
        public boolean comparesWithArrival() {
            return false;
        }
    }

    /**
     * Computes importance ratios against the log-probabilities that the receiving node's policy gave a completion when
     * it arrived.
     */
    @Doc("Computes importance ratios against the receiver's log-probabilities on arrival. Equals none with one"
            + " update per round.")
    record Clipped() implements OffPolicy {}

    /** Sequence-level truncated importance sampling. */
    @Doc("Like clipped, and weights each completion's loss by the capped receiver-to-sender probability ratio."
            + " The sender must set publish-logp.")
    record Truncated(
            @Doc("Cap on the sequence-level importance ratio, >= 1.")
            double threshold) implements OffPolicy {
        public Truncated {
            Check.that(threshold >= 1, "threshold", threshold, "must be >= 1");
        }

        @Override
        public boolean needsSender() {
            return true;
        }

        @Override
        public double weight(double ratio) {
            return Math.min(ratio, threshold);
        }
    }

    /** Sequence-level masked importance sampling. */
    @Doc("Like clipped, but masks completions whose receiver-to-sender probability ratio is out of range. The"
            + " sender must set publish-logp.")
    record Masked(
            @Doc("Importance ratio below which a completion is masked, in [0, 1].")
            double low,

            @Doc("Importance ratio above which a completion is masked, >= 1.")
            double high)
            implements OffPolicy {
        public Masked {
            Check.that(low >= 0 && low <= 1, "low", low, "must be in [0, 1]");
            Check.that(high >= 1, "high", high, "must be >= 1");
        }

        @Override
        public boolean needsSender() {
            return true;
        }

        @Override
        public double weight(double ratio) {
            return ratio >= low && ratio <= high ? 1 : 0;
        }
    }
}
