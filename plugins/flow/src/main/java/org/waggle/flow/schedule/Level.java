package org.waggle.flow.schedule;

/**
 * A noise level, at which a latent is signal × clean + noise × ε.
 *
 * @param time the timestep that the denoiser receives
 */
public record Level(double time, double signal, double noise) {
    /** Returns the latent of a clean sample with noise ε. */
    public float[] noised(float[] clean, float[] epsilon) {
        return Vectors.sum(signal, clean, noise, epsilon);
    }
}
