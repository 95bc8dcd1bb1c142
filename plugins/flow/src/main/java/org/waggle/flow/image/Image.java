package org.waggle.flow.image;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.failure.RunException;

/**
 * A gray or RGB image. A video is its frames one below the other. A point in n dimensions is one pixel of n unbounded
 * channels.
 *
 * @param values [channels][height][width], in [0, 1] unless it is a point
 */
public record Image(int channels, int height, int width, float[] values) {
    /** The media type of images. */
    public static final String PNG = "image/png";

    /** The media type of points: a list of coordinates. */
    public static final String POINT = "application/json";

    /** Returns a point in n dimensions, represented as one pixel with n channels. */
    public static Image point(float[] coordinates) {
        return new Image(coordinates.length, 1, 1, coordinates);
    }

    /** Decodes a completion's output. */
    public static Image of(Completion completion) {
        Attachment output = completion
                .output()
                .orElseThrow(() -> RunException.input("Missing value: an image (the completion is text)"));
        return output.mediaType().equals(POINT)
                ? ImageSources.read(new String(output.bytes(), StandardCharsets.UTF_8))
                : ImageFiles.decode(output.bytes());
    }

    /** Returns whether this image represents a point, that is, has a single pixel. */
    public boolean isPoint() {
        return height == 1 && width == 1;
    }

    /** Encodes this image as PNG, or as JSON if it is a point. */
    public Attachment encoded() {
        return isPoint()
                ? new Attachment(POINT, Arrays.toString(values).getBytes(StandardCharsets.UTF_8))
                : new Attachment(PNG, ImageFiles.png(this));
    }

    /** Returns this image with 1 (gray) or 3 (RGB) channels, converted as Pillow does. */
    public Image withChannels(int count) {
        if (count == channels) {
            return this;
        }
        int pixels = height * width;
        float[] converted = new float[count * pixels];
        for (int i = 0; i < converted.length; i++) {
            converted[i] = count > 1
                    ? values[i % pixels]
                    : 0.299f * values[i] + 0.587f * values[pixels + i] + 0.114f * values[2 * pixels + i];
        }
        return new Image(count, height, width, converted);
    }

    /**
     * Center-crops this image to the aspect ratio of {@code rows} × {@code columns}, and resizes it to that size by
     * antialiased bilinear interpolation.
     */
    public Image fitted(int rows, int columns) {
        if (rows == height && columns == width) {
            return this;
        }
        double scale = Math.min((double) height / rows, (double) width / columns);
        return resampledAndTransposed(columns, scale).resampledAndTransposed(rows, scale);
    }

    private Image resampledAndTransposed(int columns, double scale) {
        float[] out = new float[channels * columns * height];
        double radius = Math.max(1, scale);
        for (int column = 0; column < columns; column++) {
            double center = (width - columns * scale) / 2 + (column + 0.5) * scale;
            int first = (int) Math.max(0, center - radius + 0.5);
            double[] weights = IntStream.range(first, (int) Math.min(width, center + radius + 0.5))
                    .mapToDouble(x -> Math.max(0, 1 - Math.abs(x + 0.5 - center) / radius))
                    .toArray();
            double total = DoubleStream.of(weights).sum();
            for (int line = 0; line < channels * height; line++) {
                double sum = 0;
                for (int i = 0; i < weights.length; i++) {
                    sum += weights[i] * values[line * width + first + i];
                }
                out[(line / height * columns + column) * height + line % height] = (float) (sum / total);
            }
        }
        return new Image(channels, columns, height, out);
    }
}
