package org.waggle.flow.reward;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.Vectors;

@Doc("Images: the mean pixel value, in [0, 1]. Differentiable.")
public record Brightness() implements DifferentiableReward {
    @Override
    public double[] score(Problem problem, List<Image> images, Seed seed) {
        return images.stream()
                .mapToDouble(image -> Vectors.dot(image.values(), gradient(problem, image, seed)))
                .toArray();
    }

    @Override
    public float[] gradient(Problem problem, Image image, Seed seed) {
        return Vectors.of(image.values().length, i -> 1.0 / image.values().length);
    }
}
