package org.waggle.common.data;

/**
 * A critic's training targets for one sequence.
 *
 * @param old value estimate before each token at sampling time, [tokens]
 * @param returns target returns, [tokens]
 */
public record ValueTargets(float[] old, float[] returns) {
    /** Empty targets, for training without a critic. */
    public static final ValueTargets NONE = new ValueTargets(new float[0], new float[0]);

    /** Checks that the arrays have the same length. */
    public ValueTargets {
        if (old.length != returns.length) {
            throw new IllegalArgumentException(
                    "Invalid targets: %d returns for %d values".formatted(returns.length, old.length));
        }
    }
}
