package org.waggle.vision.processor;

import java.util.List;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Resampling;
import org.waggle.vision.image.RgbImage;
import org.waggle.vision.image.Size;

/** How a family fits an image to its tower and into a prompt. Each is a record of all settings that decide these. */
public interface Processor {
    /** Returns the text that the chat template writes for one image. */
    String placeholder();

    /**
     * Returns the place of an image in a prompt.
     *
     * @throws org.waggle.common.failure.RunException if the size is unsupported
     */
    Vision.Layout layout(Size size);

    /** Returns the images that the tower encodes, in the order of their tokens. They have one size. */
    List<RgbImage> tiles(RgbImage image);

    /** Reads {@code resample}, which holds Pillow's number of a filter. */
    static Resampling resampling(ConfigNode settings, Resampling otherwise) {
        if (!settings.has("resample")) {
            return otherwise;
        }
        int number = settings.integer("resample");
        return switch (number) {
            case 1 -> Resampling.LANCZOS;
            case 2 -> Resampling.BILINEAR;
            case 3 -> Resampling.BICUBIC;
            default ->
                throw settings.unsupported(
                        "resample", String.valueOf(number), "1 for Lanczos, 2 for bilinear, 3 for bicubic");
        };
    }

    /**
     * Refuses a processor's setting that does not fit the tower.
     *
     * @param otherwise the default of the processor's class
     * @param reason why the tower needs its value
     */
    static void requireEqual(ConfigNode settings, String key, int otherwise, int needed, String reason) {
        if (settings.integer(key, otherwise) != needed) {
            throw settings.invalid(key, needed + ", " + reason);
        }
    }
}
