package org.waggle.flow.task;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.flow.image.Image;
import org.waggle.flow.reward.ImageReward;
import org.waggle.flow.schedule.Vectors;

/** A nearest-neighbor classifier over the real digits, for evaluating a model that is trained on another reward. */
@Doc("Images: 1 if the most similar real digit, by cosine similarity, is the prompted one; else 0.")
public record DigitMatch() implements ImageReward {
    @Override
    public double[] score(Problem problem, List<Image> images, Seed seed) {
        return images.stream()
                .map(image -> image.fitted(DigitImages.SIDE, DigitImages.SIDE)
                        .withChannels(1)
                        .values())
                .mapToDouble(pixels -> nearest(pixels).equals(problem.prompt()) ? 1 : 0)
                .toArray();
    }

    private static String nearest(float[] pixels) {
        String label = "";
        double best = 0;
        for (DigitImages.Digit digit : DigitImages.ALL) {
            double similarity =
                    Vectors.dot(pixels, digit.pixels()) / Math.sqrt(Vectors.dot(digit.pixels(), digit.pixels()));
            label = similarity > best ? digit.label() : label;
            best = Math.max(best, similarity);
        }
        return label;
    }

    @Override
    public Kind kind() {
        return Kind.RULE;
    }
}
