package org.waggle.flow.schedule;

/** A weighted sum of a latent and the denoiser's prediction for it. */
public record Affine(double ofLatent, double ofPrediction) {
    static final Affine ZERO = new Affine(0, 0);

    double at(double latent, double prediction) {
        return ofLatent * latent + ofPrediction * prediction;
    }
}
