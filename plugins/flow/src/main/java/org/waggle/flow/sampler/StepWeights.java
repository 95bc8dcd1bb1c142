package org.waggle.flow.sampler;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import org.waggle.flow.denoise.Chain;

/**
 * Weights of the log-probabilities and KL divergences of a path's stochastic steps.
 *
 * <p>A step's gradient grows as 1 / std, while its noise's effect on the reward shrinks with std. Unweighted, the
 * quietest steps therefore add the most variance and the least signal. The last step is the extreme case: its noise is
 * invisible in the image.
 */
public enum StepWeights {
    /** Proportional to each step's standard deviation, with a mean of 1. The last step is not trained. */
    NOISE,
    /** 1 for each step but the last, which is not trained. */
    EQUAL;

    static final String DOC = "Weights of the steps in the loss: in proportion to the standard deviation of"
            + " their noise, or equal, as in the papers. The last step is not trained, since its noise is"
            + " too small to affect the reward.";

    /**
     * Returns the weights, [steps], with 0 for an untrained step.
     *
     * @param first the first trained step
     * @param noise returns a step's noise level, as for {@link Chain#noisy}
     */
    double[] of(Chain chain, int first, IntToDoubleFunction noise) {
        double[] raw = new double[chain.steps()];
        for (int step = first; step < chain.steps() - 1; step++) {
            raw[step] =
                    this == NOISE ? chain.noisy(step, noise.applyAsDouble(step)).std() : 1;
        }
        double mean = Arrays.stream(raw).filter(weight -> weight > 0).average().orElse(1);
        return Arrays.stream(raw).map(weight -> weight / mean).toArray();
    }
}
