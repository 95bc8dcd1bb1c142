package org.waggle.flow.denoise;

import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * One input of the denoiser.
 *
 * @param isGuided whether the prediction includes the model's classifier-free guidance
 */
public record DenoiserInput(int[] prompt, float[] latent, double time, boolean isGuided) {
    /** Returns a key that is equal for equal inputs. */
    public Object key() {
        // FloatBuffer hashes only the integer parts of its values.
        return List.of(Arrays.hashCode(latent), IntBuffer.wrap(prompt), FloatBuffer.wrap(latent), time, isGuided);
    }
}
