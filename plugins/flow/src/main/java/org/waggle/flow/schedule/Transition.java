package org.waggle.flow.schedule;

import org.waggle.common.data.Seed;

/**
 * The Gaussian that the next latent is drawn from, given a latent x and the prediction p:
 *
 * <pre>mean = direct(x, p) + cleanWeight × clamp(clean(x, p), ±limit)</pre>
 *
 * @param std its standard deviation; 0 for a deterministic step
 */
public record Transition(Affine direct, double cleanWeight, Affine clean, double limit, double std) {
    /** The noiseless transition whose next latent is the denoiser's prediction. */
    public static final Transition PREDICTION = linear(new Affine(0, 1), 0);

    static Transition linear(Affine mean, double std) {
        return new Transition(mean, 0, Affine.ZERO, Double.POSITIVE_INFINITY, std);
    }

    /** Returns the mean. */
    public float[] mean(float[] x, float[] p) {
        return Vectors.of(
                x.length,
                i -> direct.at(x[i], p[i]) + cleanWeight * Math.max(-limit, Math.min(limit, clean.at(x[i], p[i]))));
    }

    /** Returns a sample. */
    public float[] sample(float[] x, float[] p, Seed seed) {
        return std == 0 ? mean(x, p) : Vectors.sum(1, mean(x, p), std, Vectors.noise(x.length, seed));
    }

    /** Backpropagates a gradient from the transition's mean to the denoiser's prediction p. */
    public float[] predictionGradient(float[] x, float[] p, float[] gradient) {
        return pulledBack(x, p, gradient, direct.ofPrediction(), clean.ofPrediction());
    }

    /** Backpropagates a gradient from the transition's mean to the latent x, holding the prediction p fixed. */
    public float[] latentGradient(float[] x, float[] p, float[] gradient) {
        return pulledBack(x, p, gradient, direct.ofLatent(), clean.ofLatent());
    }

    private float[] pulledBack(float[] x, float[] p, float[] gradient, double ofDirect, double ofClean) {
        return Vectors.of(
                x.length,
                i -> gradient[i] * (ofDirect + (Math.abs(clean.at(x[i], p[i])) <= limit ? cleanWeight * ofClean : 0)));
    }
}
