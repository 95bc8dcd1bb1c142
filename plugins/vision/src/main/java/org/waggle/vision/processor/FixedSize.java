package org.waggle.vision.processor;

import java.util.List;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Resampling;
import org.waggle.vision.image.RgbImage;
import org.waggle.vision.image.Size;

/** A processor that stretches every image to one size, and gives it the same text. */
public record FixedSize(Size size, Resampling resampling, String placeholder, Vision.Layout fixed)
        implements Processor {
    @Override
    public Vision.Layout layout(Size any) {
        return fixed;
    }

    @Override
    public List<RgbImage> tiles(RgbImage image) {
        return List.of(resampling.resized(image, size));
    }
}
