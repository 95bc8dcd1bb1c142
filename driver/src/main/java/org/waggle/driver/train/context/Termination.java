package org.waggle.driver.train.context;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jline.utils.Signals;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Forwards SIGTERM to a run, and exits if the run has not stopped within the grace period. */
public final class Termination {
    private static final String TERM = "TERM";
    private static final Duration GRACE = Duration.ofSeconds(20);

    private final CountDownLatch ended = new CountDownLatch(1);
    private final StopSignal signal;
    private final Duration grace;
    private final Runnable afterStop;

    Termination(StopSignal signal, Duration grace, Runnable afterStop) {
        this.signal = signal;
        this.grace = grace;
        this.afterStop = afterStop;
    }

    /**
     * Runs work with a SIGTERM handler installed. The caller ends the process once the work has stopped.
     *
     * @param signal requests that the work stop
     * @param grace time allowed for stopping
     */
    public static <T> T during(StopSignal signal, Duration grace, Supplier<T> work) {
        return new Termination(signal, grace, () -> {}).around(work);
    }

    /** Runs work in the user's own application. SIGTERM still ends the JVM, after up to 20 s for the work to stop. */
    public static <T> T delayedFor(StopSignal signal, Supplier<T> work) {
        return new Termination(signal, GRACE, Termination::exit).around(work);
    }

    <T> T around(Supplier<T> work) {
        Object before = Signals.register(TERM, this::begin);
        try {
            return work.get();
        } catch (RunException e) {
            throw e;
        } catch (Exception e) {
            // A stop cancels Spark's jobs, also while the data is prepared. Scala does not declare their exception.
            if (signal.isAborting()) {
                throw new RunException(FailureKind.STOPPED, "Stopped", e);
            }
            throw e;
        } finally {
            ended.countDown();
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
                afterStop.run();
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        exit();
    }

    private static void exit() {
        System.exit(FailureKind.STOPPED.exitCode());
    }
}
