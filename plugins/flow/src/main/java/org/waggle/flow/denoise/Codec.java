package org.waggle.flow.denoise;

import org.waggle.common.data.Seed;
import org.waggle.flow.image.Image;

/** Converts between clean latents and outputs. */
public interface Codec {
    /** Returns the number of values of a latent. */
    int size();

    /** Decodes a clean latent to an image or a point. */
    Image decode(float[] latent);

    /** Backpropagates a gradient from the decoded output's values to the latent. */
    float[] latentGradient(float[] latent, float[] gradient);

    /** Returns a latent of an image, which is first cropped and resized to the model's size. */
    float[] encode(Image image, Seed seed);
}
