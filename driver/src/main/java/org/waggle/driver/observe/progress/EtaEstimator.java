package org.waggle.driver.observe.progress;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Estimates the time left from the mean duration of the current phase's latest steps. */
final class EtaEstimator {
    private static final int WINDOW = 20;

    private final Deque<Instant> ends = new ArrayDeque<>();
    private int step;
    private String phase = "";

    /**
     * Starts timing.
     *
     * @param step the number of steps already finished; 0 for a new run
     * @param now when the next step begins
     */
    EtaEstimator(int step, Instant now) {
        this.step = step;
        ends.add(now);
    }

    /** Records the end of a step. Further calls for the same step, from other nodes, are ignored. */
    void ended(int step, String phase, Instant now) {
        if (step > this.step) {
            int timed = phase.equals(this.phase) ? WINDOW : 1;
            this.step = step;
            this.phase = phase;
            ends.add(now);
            while (ends.size() > timed + 1) {
                ends.removeFirst();
            }
        }
    }

    /** Returns the time to reach {@code totalSteps} at the recent pace; empty until a step has been timed. */
    Optional<Duration> left(int totalSteps) {
        int steps = ends.size() - 1;
        return steps == 0
                ? Optional.empty()
                : Optional.of(Duration.between(ends.getFirst(), ends.getLast())
                        .multipliedBy(totalSteps - step)
                        .dividedBy(steps));
    }
}
