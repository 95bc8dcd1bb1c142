package org.waggle.flow.denoise;

import org.waggle.flow.schedule.Transition;
import org.waggle.flow.schedule.Vectors;

/**
 * The log-probability of one trained token, as a function of the mean μ. The transition computes μ from the denoiser's
 * prediction.
 *
 * @param token the token's index within its completion
 * @param target y, with the size of a latent
 * @param weight multiplies the log-probability
 */
public record Term(int token, DenoiserInput query, Transition transition, Kind kind, float[] target, double weight) {
    private static final double LOG_ROOT_TWO_PI = Math.log(2 * Math.PI) / 2;

    /** How a term's log-probability is defined. */
    public enum Kind {
        /** log N(y; μ, std²), averaged over dimensions as in DDPO and Flow-GRPO. */
        GAUSSIAN,
        /** -mean((y - μ)²): a denoising loss. */
        SQUARED,
        /** y · μ. If y is a reward's gradient, this has the gradient of that reward. */
        LINEAR
    }

    /** Returns a term that regresses the prediction on a target. */
    public static Term regression(int token, DenoiserInput query, float[] target, double weight) {
        return new Term(token, query, Transition.PREDICTION, Kind.SQUARED, target, weight);
    }

    /** Returns μ, the mean that the transition computes from the denoiser's prediction. */
    public float[] mean(float[] prediction) {
        return transition.mean(query.latent(), prediction);
    }

    /** Returns the log-probability. */
    public double logp(float[] mean) {
        return weight
                * switch (kind) {
                    case GAUSSIAN -> -distance(mean, target) - Math.log(transition.std()) - LOG_ROOT_TWO_PI;
                    case SQUARED -> -distance(mean, target);
                    case LINEAR -> Vectors.dot(target, mean);
                };
    }

    /**
     * Returns the KL divergence per dimension between Gaussians of this term's variance: mean((μ - μ')²) / (2 std²). A
     * Gaussian step's weight multiplies it too, so that weights do not shift a step's balance of reward and penalty.
     */
    public double divergence(float[] mean, float[] other) {
        return divergenceWeight() * distance(mean, other);
    }

    private double divergenceWeight() {
        return kind == Kind.GAUSSIAN ? weight : 1;
    }

    private double distance(float[] mean, float[] other) {
        return Vectors.meanSquare(mean, other) / (2 * variance());
    }

    /**
     * Returns the gradient with respect to the prediction of ofLogp × {@link #logp} + ofDivergence ×
     * {@link #divergence}.
     *
     * @param reference the other mean of the divergence
     */
    public float[] gradient(float[] prediction, double ofLogp, double ofDivergence, float[] reference) {
        float[] mean = mean(prediction);
        double precision = 1 / (variance() * mean.length);
        float[] gradient = Vectors.of(mean.length, i -> {
            double slope = kind == Kind.LINEAR ? target[i] : precision * ((double) target[i] - mean[i]);
            return ofLogp * weight * slope
                    + ofDivergence * divergenceWeight() * precision * ((double) mean[i] - reference[i]);
        });
        return transition.predictionGradient(query.latent(), prediction, gradient);
    }

    private double variance() {
        return kind == Kind.GAUSSIAN ? transition.std() * transition.std() : 0.5;
    }
}
