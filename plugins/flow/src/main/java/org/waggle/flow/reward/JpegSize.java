package org.waggle.flow.reward;

import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.flow.image.Image;
import org.waggle.flow.image.ImageFiles;

/** DDPO's compressibility (arXiv:2305.13301). The JDK's encoder writes a few bytes more or less than Pillow's. */
@Doc("Images: minus the size of the JPEG file in kB. A negative weight rewards detail instead.")
public record JpegSize(
        @Default("95") @Doc("JPEG quality, in [1, 100].") int quality) implements ImageReward {
    public JpegSize {
        Check.that(quality >= 1 && quality <= 100, "quality", quality, "must be in [1, 100]");
    }

    @Override
    public double[] score(Problem problem, List<Image> images, Seed seed) {
        return images.stream()
                .mapToDouble(image -> -ImageFiles.jpeg(image, quality).length / 1000.0)
                .toArray();
    }
}
