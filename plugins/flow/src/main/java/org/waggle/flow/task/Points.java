package org.waggle.flow.task;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.Vectors;

/** Points from a mixture of equally likely, isotropic Gaussians; {@link PointDensity} is its exact density. */
@Doc("Points from a Gaussian mixture, for a diffusion model with one pixel and a channel for each coordinate.")
public record Points(
        @Doc(CENTERS) List<List<Double>> centers,
        @Default("0.3") @Doc(DEVIATION) double deviation) implements ImageTask {
    static final String CENTERS = "The means of the Gaussians, such as [[-2, 0], [2, 0]].";
    static final String DEVIATION = "Their standard deviation, > 0.";

    public Points {
        check(centers, deviation);
        centers = centers.stream().map(List::copyOf).toList();
    }

    static void check(List<List<Double>> centers, double deviation) {
        boolean areAlike = centers.stream().map(List::size).distinct().count() == 1
                && !centers.get(0).isEmpty();
        Check.that(areAlike, "centers", centers, "must be points with the same number of coordinates");
        Check.positive("deviation", deviation);
    }

    @Override
    public long size(Split split) {
        return Long.MAX_VALUE;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        Seed own = (split == Split.TRAIN ? seed : new Seed(0).at("held-out"))
                .at("points")
                .at(index);
        List<Double> center = centers.get((int) own.below(centers.size()));
        float[] point = Vectors.of(
                center.size(), i -> center.get(i) + deviation * own.at(i).normal());
        return ImageTask.problem("point", "", Arrays.toString(point));
    }

    @Override
    public boolean supports(String mediaType) {
        return mediaType.equals(Image.POINT);
    }
}
