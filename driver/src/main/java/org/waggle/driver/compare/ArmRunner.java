package org.waggle.driver.compare;

/** Trains one arm with one seed. Runs with the same seed are consecutive, so that they can share a warm-up. */
@FunctionalInterface
public interface ArmRunner {
    /** Blocks until the run finishes, and returns its results. */
    ArmResult run(Arm arm, long seed);
}
