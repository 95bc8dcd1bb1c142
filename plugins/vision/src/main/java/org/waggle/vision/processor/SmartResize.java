package org.waggle.vision.processor;

import java.util.List;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Resampling;
import org.waggle.vision.image.RgbImage;
import org.waggle.vision.image.Size;

/**
 * The processor of Qwen's models (arXiv:2409.12191). It rounds an image's sides to whole tokens, and scales it only if
 * its pixels are out of a range.
 *
 * @param factor pixels of a token's side
 * @param placeholder the image token
 */
public record SmartResize(int factor, int minPixels, int maxPixels, Resampling resampling, String placeholder)
        implements Processor {
    private static final int MAX_RATIO = 200;

    /** Reads the range of pixels and the filter from an image processor's settings. */
    public static SmartResize of(ConfigNode settings, int factor, String placeholder) {
        return new SmartResize(
                factor,
                pixels(settings, "min_pixels", "shortest_edge", 56 * 56),
                pixels(settings, "max_pixels", "longest_edge", 28 * 28 * 1280),
                Processor.resampling(settings, Resampling.BICUBIC),
                placeholder);
    }

    /** The older key overrides the one in {@code size}, which despite its name is a number of pixels too. */
    private static int pixels(ConfigNode settings, String key, String keyInSize, int otherwise) {
        return settings.has(key) || !settings.has("size")
                ? settings.size(key, otherwise)
                : settings.child("size").size(keyInSize);
    }

    @Override
    public Vision.Layout layout(Size size) {
        Size fitted = fitted(size);
        int columns = fitted.width() / factor;
        int tokens = fitted.height() / factor * columns;
        return new Vision.Layout(placeholder.repeat(tokens), tokens, columns);
    }

    @Override
    public List<RgbImage> tiles(RgbImage image) {
        return List.of(resampling.resized(image, fitted(image.size())));
    }

    /** Returns a bound on the tokens of any image. Rounding can take a thin or a small one beyond the range. */
    public long mostTokens() {
        double least = (double) minPixels / factor / factor;
        double most = (double) maxPixels / factor / factor;
        double enlarged = (Math.sqrt(least * MAX_RATIO) + 1) * (Math.sqrt(least / MAX_RATIO) + 1);
        return (long) Math.max(enlarged, Math.max(most, Math.sqrt(most * MAX_RATIO)));
    }

    private Size fitted(Size size) {
        double height = size.height();
        double width = size.width();
        if (Math.max(height, width) / Math.min(height, width) > MAX_RATIO) {
            throw RunException.input(
                    "Invalid image: %s (one side must be at most %d times the other; crop or pad it)", size, MAX_RATIO);
        }
        Size rounded = ofTokens(Math.rint(height / factor), Math.rint(width / factor));
        if (rounded.pixels() > maxPixels) {
            double excess = Math.sqrt(height * width / maxPixels);
            return ofTokens(
                    Math.max(1, Math.floor(height / excess / factor)),
                    Math.max(1, Math.floor(width / excess / factor)));
        }
        if (rounded.pixels() < minPixels) {
            double growth = Math.sqrt(minPixels / (height * width));
            return ofTokens(Math.ceil(height * growth / factor), Math.ceil(width * growth / factor));
        }
        return rounded;
    }

    private Size ofTokens(double rows, double columns) {
        return new Size(factor * (int) rows, factor * (int) columns);
    }
}
