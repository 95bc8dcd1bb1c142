package org.waggle.flow.denoise;

import java.util.List;
import org.waggle.flow.schedule.Scheduler;

/** Predicts the noise, velocity or clean sample of noisy latents; the {@link Scheduler} knows which. */
public interface Denoiser {
    /** Returns the predictions, [queries][latent]. */
    float[][] predict(List<DenoiserInput> queries);

    /**
     * Returns the gradients with respect to the latents, given those of the predictions; both are [queries][latent].
     */
    float[][] latentGradients(List<DenoiserInput> queries, float[][] gradients);
}
