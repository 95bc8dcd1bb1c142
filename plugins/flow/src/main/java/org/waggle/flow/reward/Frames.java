package org.waggle.flow.reward;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.Vectors;

/**
 * InstructVideo's segmental, temporally attenuated reward (arXiv:2312.12490). Of F square frames, one random frame g is
 * taken from each segment:
 *
 * <pre>r = mean over segments of exp(-decay |g - F / 2|) × r(frame g)</pre>
 */
@Doc("Videos: the mean of an image reward over one random frame of each segment, weighted towards the middle."
        + " Differentiable.")
public record Frames(
        @Doc("A differentiable image reward.") Reward reward,

        @Default("4") @Doc("Number of segments, >= 1; at most one for each frame is used.")
        int segments,

        @Default("1") @Doc("Rate at which a frame's weight falls with its distance from the middle frame, >= 0.")
        double decay)
        implements DifferentiableReward {
    public Frames {
        Check.that(
                reward instanceof DifferentiableReward,
                "reward",
                "one without a gradient",
                "must be a differentiable image reward");
        Check.that(segments >= 1, "segments", segments, "must be >= 1");
        Check.nonNegative("decay", decay);
    }

    @Override
    public double[] score(Problem problem, List<Image> videos, Seed seed) {
        return videos.stream()
                .mapToDouble(video -> {
                    int[] chosen = chosen(video, seed);
                    double[] scores = inner().score(
                                    problem,
                                    IntStream.of(chosen)
                                            .mapToObj(g -> frame(video, g))
                                            .toList(),
                                    seed);
                    return IntStream.range(0, chosen.length)
                                    .mapToDouble(i -> weight(video, chosen[i]) * scores[i])
                                    .sum()
                            / chosen.length;
                })
                .toArray();
    }

    @Override
    public float[] gradient(Problem problem, Image video, Seed seed) {
        float[] gradient = new float[video.values().length];
        int[] chosen = chosen(video, seed);
        for (int g : chosen) {
            float[] own = inner().gradient(problem, frame(video, g), seed);
            System.arraycopy(
                    Vectors.of(own.length, i -> own[i] * weight(video, g) / chosen.length),
                    0,
                    gradient,
                    g * own.length,
                    own.length);
        }
        return gradient;
    }

    private int[] chosen(Image video, Seed seed) {
        int frames = count(video);
        int parts = Math.min(segments, frames);
        return IntStream.range(0, parts)
                .map(s -> s * frames / parts + (int) seed.at(s).below((s + 1) * frames / parts - s * frames / parts))
                .toArray();
    }

    private double weight(Image video, int frame) {
        return Math.exp(-decay * Math.abs(frame - count(video) / 2));
    }

    private static int count(Image video) {
        if (video.channels() != 1 || video.height() % video.width() != 0) {
            throw RunException.input(
                    "Invalid video: %d × %d pixels (must be gray square frames, one below the other)",
                    video.width(), video.height());
        }
        return video.height() / video.width();
    }

    private static Image frame(Image video, int index) {
        int size = video.width() * video.width();
        return new Image(
                1, video.width(), video.width(), Arrays.copyOfRange(video.values(), index * size, (index + 1) * size));
    }

    private DifferentiableReward inner() {
        return (DifferentiableReward) reward;
    }

    @Override
    public Kind kind() {
        return reward.kind();
    }

    @Override
    public boolean hasTimeLimit() {
        return reward.hasTimeLimit();
    }
}
