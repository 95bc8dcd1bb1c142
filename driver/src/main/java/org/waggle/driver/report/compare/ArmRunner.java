package org.waggle.driver.report.compare;

/**
 * Trains one arm of a comparison with one seed. Runs with the same seed are consecutive, so that they can share their
 * common initial phases.
 */
@FunctionalInterface
public interface ArmRunner {
    /** Blocks until the run finishes, and returns its results. */
    ArmResult run(Arm arm, long seed);
}
