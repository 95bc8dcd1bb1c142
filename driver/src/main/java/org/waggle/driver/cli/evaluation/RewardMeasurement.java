package org.waggle.driver.cli.evaluation;

/** Options by which a plugin measures a reward. The plugin adds them to {@code evaluate} as a picocli mixin. */
public interface RewardMeasurement {
    /** Returns whether any of these options is set. If so, this measurement replaces the command's own evaluation. */
    boolean isGiven();

    /** Measures the reward, and returns the text to print. */
    String measure(RewardEvaluation evaluation);
}
