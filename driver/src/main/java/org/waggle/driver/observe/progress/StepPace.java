package org.waggle.driver.observe.progress;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** Keeps a log short: of a long run's fast steps, only one every ten seconds is due to be printed. */
public final class StepPace {
    private static final int LONG_RUN_STEPS = 100;
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final InstantSource clock;
    private Instant due = Instant.MIN;

    public StepPace(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns whether to print the step that has just finished. */
    public boolean isDue(int totalSteps) {
        return totalSteps <= LONG_RUN_STEPS || !clock.instant().isBefore(due);
    }

    /** Records that a step was printed, whether or not it was due. */
    public void printed() {
        due = clock.instant().plus(PAUSE);
    }
}
