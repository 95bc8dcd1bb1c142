package org.waggle.flow.task;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.RunException;
import org.waggle.flow.image.Image;
import org.waggle.flow.reward.DifferentiableReward;
import org.waggle.flow.schedule.Vectors;

/**
 * The log-density of {@link Points}. With one center the reward r is quadratic, so a Gaussian mixture reweighted by
 * exp(r) is again a Gaussian mixture.
 */
@Doc("Points: the exact log-density under a Gaussian mixture. Differentiable.")
public record PointDensity(
        @Doc(Points.CENTERS) List<List<Double>> centers,
        @Default("0.3") @Doc(Points.DEVIATION) double deviation) implements DifferentiableReward {
    public PointDensity {
        Points.check(centers, deviation);
        centers = centers.stream().map(List::copyOf).toList();
    }

    @Override
    public double[] score(Problem problem, List<Image> points, Seed seed) {
        return points.stream().mapToDouble(point -> logDensity(point.values())).toArray();
    }

    @Override
    public float[] gradient(Problem problem, Image point, Seed seed) {
        float[] x = point.values();
        double total = logDensity(x);
        return Vectors.of(
                x.length,
                i -> centers.stream()
                        .mapToDouble(center -> Math.exp(logJoint(x, center) - total)
                                * (center.get(i) - x[i])
                                / (deviation * deviation))
                        .sum());
    }

    private double logDensity(float[] x) {
        return Softmax.logSum(
                centers.stream().mapToDouble(center -> logJoint(x, center)).toArray());
    }

    private double logJoint(float[] x, List<Double> center) {
        if (x.length != center.size()) {
            throw RunException.input(
                    "Invalid centers: %d coordinates (must be %d, as the model's points)", center.size(), x.length);
        }
        double squares = IntStream.range(0, x.length)
                .mapToDouble(i -> Math.pow((x[i] - center.get(i)) / deviation, 2))
                .sum();
        return -squares / 2 - x.length * Math.log(deviation * Math.sqrt(2 * Math.PI)) - Math.log(centers.size());
    }

    @Override
    public boolean supports(String mediaType) {
        return mediaType.equals(Image.POINT);
    }
}
