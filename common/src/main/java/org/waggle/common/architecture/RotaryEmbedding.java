package org.waggle.common.architecture;

import java.io.Serializable;
import org.waggle.common.failure.Check;

/**
 * The rotary position embedding (RoPE, arXiv:2104.09864).
 *
 * @param theta base of the frequencies, above 0
 * @param scaling how the context is extended
 * @param fraction share of each head's features that rotate, in (0, 1]
 */
public record RotaryEmbedding(double theta, RopeScaling scaling, double fraction) implements Serializable {
    public RotaryEmbedding {
        Check.positive("rope-theta", theta);
        Check.that(fraction > 0 && fraction <= 1, "partial_rotary_factor", fraction, "must be in (0, 1]");
    }

    /** Creates an embedding that rotates all features of each head. */
    public RotaryEmbedding(double theta, RopeScaling scaling) {
        this(theta, scaling, 1);
    }

    /**
     * Returns the scaled inverse frequencies theta^(-2i/d), [d / 2], for the d features of a head that rotate.
     *
     * @throws IllegalArgumentException if d is odd or 0, or the scaling has factors for another d
     */
    public float[] inverseFrequencies(int headSize) {
        int rotated = (int) (headSize * fraction);
        Check.that(
                rotated >= 2 && rotated % 2 == 0, "head_dim * partial_rotary_factor", rotated, "must be even and >= 2");
        float[] inverse = new float[rotated / 2];
        for (int i = 0; i < inverse.length; i++) {
            inverse[i] = scaling.inverseFrequency(new RopeScaling.Pair(i, rotated, theta));
        }
        return inverse;
    }

    /** Returns the factor that multiplies the rotary embedding's cosines and sines. */
    public double attentionFactor() {
        return scaling.attentionFactor();
    }

    /** Returns the context length in tokens, given {@code max_position_embeddings}. */
    public int maxPositions(int configured) {
        return scaling.maxPositions(configured);
    }
}
