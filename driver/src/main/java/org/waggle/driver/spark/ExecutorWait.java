package org.waggle.driver.spark;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.warning.Log;

/**
 * Waits for executors to register, for a limited time, and says so.
 *
 * @param census lists the executors
 * @param pause is called between two lists
 * @param timeout the longest wait for further executors
 * @param mayFail whether the timeout also ends the wait for the first one; a queue may hold an application for hours
 */
record ExecutorWait(
        Supplier<Census> census, InstantSource clock, Runnable pause, Log log, Duration timeout, boolean mayFail) {
    /** The Spark setting for the longest wait. */
    static final String TIMEOUT = "spark.waggle.executorTimeout";

    private static final String ADVICE =
            "check that the cluster has the cores, memory and GPUs that an executor asks for";
    private static final Duration FIRST_REPORT = Duration.ofSeconds(15);
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    /**
     * The executors at one moment.
     *
     * @param cores each executor's number of cores
     * @param changed when an executor last came or went
     */
    record Census(List<Integer> cores, Instant changed) {
        int count() {
            return cores.size();
        }

        int totalCores() {
            return cores.stream().mapToInt(Integer::intValue).sum();
        }
    }

    /**
     * Returns the executors once there are enough of them, or once there are any and waiting seems futile.
     *
     * @param patience how long after the last change another executor may still be expected
     * @param goal completes "waiting for"
     * @throws RunException of kind {@link FailureKind#RESOURCE} if it may fail, and has no executor after the timeout
     */
    Census until(Predicate<Census> enough, Duration patience, String goal) {
        Instant deadline = clock.instant().plus(timeout);
        Instant report = clock.instant().plus(FIRST_REPORT);
        while (true) {
            Census present = census.get();
            if (present.count() == 0 && !mayFail) {
                deadline = clock.instant().plus(timeout);
            }
            if (present.count() > 0
                    && (enough.test(present) || hasPassed(present.changed().plus(patience)) || hasPassed(deadline))) {
                return present;
            }
            if (hasPassed(deadline)) {
                throw noExecutor();
            }
            if (hasPassed(report)) {
                log.accept("waiting for %s: %s".formatted(goal, status(present, deadline)));
                report = clock.instant().plus(REPORT_INTERVAL);
            }
            pause.run();
        }
    }

    private String status(Census present, Instant deadline) {
        long left = Duration.between(clock.instant(), deadline).toSeconds();
        return present.count() == 0 && !mayFail
                ? "none registered so far (%s)".formatted(ADVICE)
                : "%d registered so far (at most %,d s more; see %s)".formatted(present.count(), left, TIMEOUT);
    }

    private boolean hasPassed(Instant time) {
        return !clock.instant().isBefore(time);
    }

    private RunException noExecutor() {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot continue: no executor registered within %,d s (%s, or raise %s)"
                        .formatted(timeout.toSeconds(), ADVICE, TIMEOUT));
    }
}
