package org.waggle.vision.image;

import java.awt.color.ColorSpace;
import java.awt.image.ColorModel;
import java.awt.image.IndexColorModel;
import org.waggle.common.failure.RunException;

/** Converts the samples of a decoded pixel as Pillow does. The JDK's own conversion applies color profiles. */
interface Colors {
    int FULL = 255;

    /** Returns the color 0xAARRGGBB of the pixel whose samples start at an index. */
    int argb(int[] samples, int at);

    /**
     * Returns the conversion for an image's color model.
     *
     * @throws RunException if its colors are not gray, RGB or CMYK
     */
    static Colors of(ColorModel model) {
        if (model instanceof IndexColorModel palette) {
            return (samples, at) -> palette.getRGB(samples[at]);
        }
        int[] bits = model.getComponentSize();
        Colors opaque = switch (model.getColorSpace().getType()) {
            case ColorSpace.TYPE_GRAY -> ofGray(bits);
            case ColorSpace.TYPE_RGB -> ofLights(bits);
            case ColorSpace.TYPE_CMYK -> ofInks(bits[0]);
            default ->
                throw RunException.input("Invalid image: unknown color space (must be gray, RGB or CMYK; convert it)");
        };
        if (!model.hasAlpha()) {
            return opaque;
        }
        int last = bits.length - 1;
        Colors stored =
                (samples, at) -> (level(samples[at + last], bits[last]) << 24) | (opaque.argb(samples, at) & 0xFFFFFF);
        return model.isAlphaPremultiplied() ? (samples, at) -> dividedByAlpha(stored.argb(samples, at)) : stored;
    }

    /** Returns the opaque color of a pixel in front of a white background. */
    static int onWhite(int argb) {
        int alpha = argb >>> 24;
        return alpha == FULL
                ? argb
                : color(
                        FULL,
                        FULL - product(FULL - channel(argb, 0), alpha),
                        FULL - product(FULL - channel(argb, 1), alpha),
                        FULL - product(FULL - channel(argb, 2), alpha));
    }

    private static Colors ofGray(int[] bits) {
        // Pillow keeps the 16 bits of a lone gray channel, and then clips them instead of scaling them. Scaled levels
        // would train the model on other pixels than transformers serves it.
        boolean isClipped = bits.length == 1 && bits[0] > Byte.SIZE;
        return (samples, at) -> {
            if (isClipped && samples[at] > FULL) {
                throw RunException.input("Invalid image: gray levels above 255 would be white (convert it to 8 bits)");
            }
            int gray = isClipped ? Math.max(0, samples[at]) : level(samples[at], bits[0]);
            return color(FULL, gray, gray, gray);
        };
    }

    private static Colors ofLights(int[] bits) {
        return (samples, at) -> color(
                FULL, level(samples[at], bits[0]), level(samples[at + 1], bits[1]), level(samples[at + 2], bits[2]));
    }

    private static Colors ofInks(int bits) {
        return (samples, at) -> {
            int light = FULL - level(samples[at + 3], bits);
            return color(
                    FULL,
                    product(FULL - level(samples[at], bits), light),
                    product(FULL - level(samples[at + 1], bits), light),
                    product(FULL - level(samples[at + 2], bits), light));
        };
    }

    private static int dividedByAlpha(int argb) {
        int alpha = argb >>> 24;
        return alpha == 0
                ? 0
                : color(
                        alpha,
                        Math.min(FULL, FULL * channel(argb, 0) / alpha),
                        Math.min(FULL, FULL * channel(argb, 1) / alpha),
                        Math.min(FULL, FULL * channel(argb, 2) / alpha));
    }

    /** Converts a sample to 8 bits. */
    private static int level(int sample, int bits) {
        return bits >= Byte.SIZE ? (sample >> (bits - Byte.SIZE)) & FULL : sample * FULL / ((1 << bits) - 1);
    }

    /** Multiplies two levels as fractions of 255, and rounds. */
    private static int product(int first, int second) {
        return (first * second + FULL / 2) / FULL;
    }

    private static int channel(int argb, int index) {
        return (argb >> (16 - Byte.SIZE * index)) & FULL;
    }

    private static int color(int alpha, int red, int green, int blue) {
        return (alpha << 24) | (red << 16) | (green << 8) | blue;
    }
}
