package org.waggle.common.spi;

/** A {@link Task} whose demonstrations may be wrong on purpose. A run says so where it prints one. */
public interface NoisyDemonstrations {
    /** Returns the probability that a demonstration is corrupted, in [0, 1]. */
    double demonstrationNoise();
}
