package org.waggle.flow.denoise;

import java.util.List;
import org.waggle.flow.schedule.Scheduler;

/** Predicts the noise, velocity or clean sample of noisy latents; the {@link Scheduler} knows which. */
public interface Denoiser {
    /** Returns the predictions, [queries][latent]. */
    float[][] predict(List<DenoiserInput> queries);

    /**
     * Backpropagates gradients from the predictions to the input latents. The argument and the result are
     * [queries][latent].
     */
    float[][] latentGradients(List<DenoiserInput> queries, float[][] gradients);
}
