package org.waggle.testbeds;

import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;

/**
 * An unlimited task whose questions are sampled independently and may repeat. A seed-independent hash of each question
 * decides its split, so held-out questions never appear in training.
 */
public interface SampledTask extends Task {
    /** Returns the name of the task's random stream in seed paths. */
    String draws();

    /** Number of held-out problems. */
    @Default("256")
    @Doc("Size of the held-out set. The set does not depend on the seed.")
    long heldOut();

    /** Returns the fraction of all possible questions that is held out, in (0, 0.5]. */
    double heldOutShare();

    /** Samples a problem from a split. */
    Problem sample(Seed seed, Split split);

    /** Validates the settings common to these tasks. */
    static void check(long heldOut, double heldOutShare, double demonstrationNoise) {
        Check.that(heldOut >= 0, "held-out", heldOut, "must be >= 0");
        Check.that(heldOutShare > 0 && heldOutShare <= 0.5, "held-out-share", heldOutShare, "must be in (0, 0.5]");
        Check.that(
                demonstrationNoise >= 0 && demonstrationNoise <= 1,
                "demonstration-noise",
                demonstrationNoise,
                "must be in [0, 1]");
    }

    /**
     * Samples questions until one belongs to the split.
     *
     * @param draw samples a question from a seed, or returns empty if it is invalid; the question's {@code toString}
     *     decides its split
     */
    default <Q> Q question(Seed seed, Split split, Function<Seed, Optional<Q>> draw) {
        int tries = 2000;
        for (int attempt = 0; attempt < tries; attempt++) {
            Optional<Q> question = draw.apply(seed.at(attempt)).filter(drawn -> splitOf(drawn) == split);
            if (question.isPresent()) {
                return question.get();
            }
        }
        throw RunException.input(
                "Cannot generate a %s question: %d attempts failed (let the task's settings allow more"
                        + " questions, or change held-out-share %s)",
                split == Split.TRAIN ? "training" : "held-out", tries, heldOutShare());
    }

    private Split splitOf(Object question) {
        double place =
                new Seed(0).at(draws()).at("split").at(question.toString()).uniform();
        return place < heldOutShare() ? Split.HELD_OUT : Split.TRAIN;
    }

    @Override
    default long size(Split split) {
        return split == Split.TRAIN ? Long.MAX_VALUE : heldOut();
    }

    @Override
    default Problem problem(Seed seed, Split split, long index) {
        if (index < 0 || index >= size(split)) {
            throw new IllegalArgumentException(
                    "Invalid problem index: %d (must be >= 0 and < %d)".formatted(index, size(split)));
        }
        Seed own = split == Split.TRAIN
                ? seed.at(draws())
                : new Seed(0).at(draws()).at("held-out");
        return sample(own.at(index), split);
    }

    /** Returns a problem's SFT completion before label noise; by default its ground truth. */
    default String completion(Problem problem, Seed seed) {
        return problem.answer();
    }

    @Override
    default String demonstration(Problem problem, Seed seed) {
        boolean isWrong = seed.at("noise").uniform() < demonstrationNoise();
        return completion(isWrong ? sample(seed.at("other"), Split.TRAIN) : problem, seed.at("reply"));
    }
}
