package org.waggle.flow.task;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.task.Epochs;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.Vectors;

/** Handwritten digits, prompted by their label. Both splits have the same ten prompts, with different images. */
@Doc("The 8 × 8 handwritten digits of the UCI repository (Alpaydin and Kaynak, CC BY 4.0). The prompt is the digit.")
public record Digits(
        @Default("1")
        @Doc("Frames, in [1, 64]. Above 1, an example is a video in which the digit moves one pixel per frame and"
                + " wraps around.")
        int frames)
        implements ImageTask {
    private static final int TRAINING = 1500;
    private static final int MAX_FRAMES = 64;

    public Digits {
        Check.that(frames >= 1 && frames <= MAX_FRAMES, "frames", frames, "must be in [1, 64]");
    }

    @Override
    public long size(Split split) {
        return split == Split.TRAIN ? TRAINING : DigitImages.ALL.size() - TRAINING;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        long row = split == Split.TRAIN ? new Epochs(TRAINING, seed.at("digits")).problemAt(index) : TRAINING + index;
        DigitImages.Digit digit = DigitImages.ALL.get((int) row);
        int side = DigitImages.SIDE;
        float[] video = Vectors.of(
                frames * side * side,
                i -> digit.pixels()[i / side % side * side + Math.floorMod(i - i / side / side, side)]);
        return ImageTask.problem(
                "digit-" + digit.label(),
                digit.label(),
                new Image(1, frames * side, side, video).encoded().uri());
    }
}
