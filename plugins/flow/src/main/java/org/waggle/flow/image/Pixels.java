package org.waggle.flow.image;

import java.awt.color.ColorSpace;
import java.awt.image.BufferedImage;
import org.waggle.vision.image.Orientation;

/** Converts a decoded file to an {@link Image} row by row, so that a large photo is never held as floats. */
record Pixels(BufferedImage source) {
    private static final long MAX_FULL_PIXELS = 1L << 24;
    private static final long MAX_REDUCED_PIXELS = 1L << 23;
    private static final int LEVELS = 255;

    /** Returns the upright image. Above 2^24 pixels, squares of pixels are averaged. */
    Image upright(Orientation orientation) {
        long pixels = (long) source.getWidth() * source.getHeight();
        int side = pixels <= MAX_FULL_PIXELS ? 1 : (int) Math.ceil(Math.sqrt((double) pixels / MAX_REDUCED_PIXELS));
        int across = Math.min(side, source.getWidth());
        int down = Math.min(side, source.getHeight());
        int width = source.getWidth() / across;
        int height = source.getHeight() / down;
        int channels = is(ColorSpace.TYPE_GRAY) ? 1 : 3;
        float[] values = new float[channels * height * width];
        for (int y = 0; y < height * down; y++) {
            float[] row = onWhite(row(y), y);
            for (int x = 0; x < width * across; x++) {
                int index = orientation.index(x / across, y / down, width, height);
                for (int channel = 0; channel < channels; channel++) {
                    values[channel * height * width + index] += row[x * channels + channel] / (across * down);
                }
            }
        }
        return orientation.isTransposed()
                ? new Image(channels, width, height, values)
                : new Image(channels, height, width, values);
    }

    /** The color under a transparent pixel is arbitrary, and usually black like the strokes of a drawing. */
    private float[] onWhite(float[] row, int y) {
        if (source.getColorModel().hasAlpha()) {
            int[] pixels = source.getRGB(0, y, source.getWidth(), 1, null, 0, source.getWidth());
            int channels = row.length / pixels.length;
            for (int i = 0; i < row.length; i++) {
                float opacity = (float) (pixels[i / channels] >>> 24) / LEVELS;
                row[i] = row[i] * opacity + (1 - opacity);
            }
        }
        return row;
    }

    private boolean is(int colorSpace) {
        return source.getColorModel().getColorSpace().getType() == colorSpace;
    }

    /** Returns the values of one pixel row, [width][channels]. */
    private float[] row(int y) {
        int width = source.getWidth();
        float full = (1 << source.getColorModel().getComponentSize(0)) - 1f;
        // getRGB would treat gray levels as linear light, and brighten them.
        if (is(ColorSpace.TYPE_GRAY)) {
            float[] gray = source.getRaster().getSamples(0, y, width, 1, 0, (float[]) null);
            for (int i = 0; i < gray.length; i++) {
                gray[i] /= full;
            }
            return gray;
        }
        return is(ColorSpace.TYPE_CMYK) ? ofInks(y, full) : ofColors(y);
    }

    private float[] ofColors(int y) {
        int[] pixels = source.getRGB(0, y, source.getWidth(), 1, null, 0, source.getWidth());
        float[] values = new float[3 * pixels.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (float) ((pixels[i / 3] >> (16 - 8 * (i % 3))) & LEVELS) / LEVELS;
        }
        return values;
    }

    /** Converts a CMYK row to RGB as Pillow does; getRGB would give brighter colors. */
    private float[] ofInks(int y, float full) {
        float[] inks = source.getRaster().getPixels(0, y, source.getWidth(), 1, (float[]) null);
        int bands = inks.length / source.getWidth();
        float[] values = new float[3 * source.getWidth()];
        for (int i = 0; i < values.length; i++) {
            int first = i / 3 * bands;
            values[i] = (1 - inks[first + i % 3] / full) * (1 - inks[first + 3] / full);
        }
        return values;
    }
}
