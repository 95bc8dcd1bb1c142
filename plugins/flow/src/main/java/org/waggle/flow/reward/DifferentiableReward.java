package org.waggle.flow.reward;

import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.flow.image.Image;

/** An image reward with a gradient, which {@code reno} and {@code instruct-video} need. */
public interface DifferentiableReward extends ImageReward {
    /** Returns the gradient of an image's score with respect to its values. */
    float[] gradient(Problem problem, Image image, Seed seed);
}
