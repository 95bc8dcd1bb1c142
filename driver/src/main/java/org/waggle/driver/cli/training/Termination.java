package org.waggle.driver.cli.training;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jline.utils.Signals;
import org.waggle.common.failure.FailureKind;
import org.waggle.driver.stage.StopSignal;

/** Forwards SIGTERM to a run, and exits if the run has not stopped within the grace period. */
final class Termination {
    private static final String TERM = "TERM";

    private final CountDownLatch ended = new CountDownLatch(1);
    private final StopSignal signal;
    private final Duration grace;

    private Termination(StopSignal signal, Duration grace) {
        this.signal = signal;
        this.grace = grace;
    }

    /**
     * Runs work with a SIGTERM handler installed.
     *
     * @param signal requests that the work stop
     * @param grace time allowed for stopping
     */
    static <T> T during(StopSignal signal, Duration grace, Supplier<T> work) {
        Termination termination = new Termination(signal, grace);
        Object before = Signals.register(TERM, termination::begin);
        try {
            return work.get();
        } finally {
            termination.ended.countDown();
            Signals.unregister(TERM, before);
        }
    }

    private void begin() {
        signal.request();
        await();
    }

    private void await() {
        try {
            if (ended.await(grace.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        System.exit(FailureKind.STOPPED.exitCode());
    }
}
