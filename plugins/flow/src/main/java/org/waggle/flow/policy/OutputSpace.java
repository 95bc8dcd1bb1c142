package org.waggle.flow.policy;

import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.flow.denoise.Codec;
import org.waggle.flow.image.Image;
import org.waggle.flow.network.Extent;
import org.waggle.flow.network.Part;
import org.waggle.flow.schedule.Vectors;

/**
 * Defines how a model's latents map to outputs. Without a VAE the latents are the outputs themselves: one pixel is a
 * point, 1 or 3 channels are a gray or RGB image in [-1, 1], and any other number of channels are the gray frames of a
 * video.
 *
 * @param output shape of the decoded {@link Image}
 * @param vae null if the model has no VAE
 */
public record OutputSpace(
        Extent latent, Extent output, @Nullable Part vae) implements Serializable {
    /** Returns the space of a model without a VAE. */
    public static OutputSpace of(Extent latent) {
        boolean isVideo = latent.channels() != 3 && latent.size() > latent.channels();
        return new OutputSpace(
                latent, isVideo ? new Extent(1, latent.channels() * latent.height(), latent.width()) : latent, null);
    }

    boolean isPoints() {
        return output.size() == output.channels();
    }

    /**
     * Returns a training image converted to the size and channels of the model's outputs.
     *
     * @throws RunException if it is a point for a model of images, or the reverse
     */
    Image fitted(Image image) {
        if (isPoints() && (!image.isPoint() || image.channels() != output.channels())) {
            throw RunException.input(
                    "Invalid example: %d values (must be a point with %d coordinates)",
                    image.values().length, output.channels());
        }
        if (!isPoints() && image.isPoint()) {
            throw RunException.input("Invalid example: a point (must be an image)");
        }
        return image.fitted(output.height(), output.width()).withChannels(output.channels());
    }

    /** Returns the codec between latents and outputs, running on the given device. */
    public Codec codec(ComputeSettings settings) {
        return new OnDevice(this, settings);
    }

    /** The codec on one device. The VAE decodes one latent at a time, which bounds memory use. */
    private record OnDevice(OutputSpace space, ComputeSettings settings) implements Codec {
        @Override
        public int size() {
            return space.latent.size();
        }

        @Override
        public Image decode(float[] latent) {
            if (space.isPoints()) {
                return Image.point(latent);
            }
            float[] pixels = pixels(latent);
            Extent output = space.output;
            return new Image(
                    output.channels(),
                    output.height(),
                    output.width(),
                    Vectors.of(pixels.length, i -> Math.max(0, Math.min(1, pixels[i] / 2 + 0.5))));
        }

        @Override
        public float[] latentGradient(float[] latent, float[] gradient) {
            if (space.isPoints()) {
                return gradient;
            }
            float[] pixels = pixels(latent);
            float[][] unclamped = {Vectors.of(pixels.length, i -> Math.abs(pixels[i]) <= 1 ? gradient[i] / 2 : 0)};
            return space.vae == null
                    ? unclamped[0]
                    : space.vae.use(settings, vae -> vae.inputGradient(List.of(row(latent)), unclamped))[0];
        }

        @Override
        public float[] encode(Image image, Seed seed) {
            float[] values = space.fitted(image).values();
            if (space.isPoints()) {
                return values;
            }
            float[][] pixels = {Vectors.of(values.length, i -> 2 * values[i] - 1)};
            return space.vae == null
                    ? pixels[0]
                    : space.vae
                            .use(
                                    settings,
                                    vae -> vae.infer(
                                            List.of(space.output.rows(pixels), row(Vectors.noise(size(), seed)))))[0];
        }

        private float[] pixels(float[] latent) {
            return space.vae == null ? latent : space.vae.use(settings, vae -> vae.infer(List.of(row(latent))))[0];
        }

        private TensorRows row(float[] latent) {
            return space.latent.rows(new float[][] {latent});
        }
    }
}
