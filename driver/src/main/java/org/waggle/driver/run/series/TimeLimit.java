package org.waggle.driver.run.series;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.executor.call.guard.Background;

/** Stops training when its time is up, but not before one step has finished. */
final class TimeLimit implements AutoCloseable {
    private static final long POLL_MILLIS = 1000;

    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(Background.daemons("waggle-time-limit"));
    private final Future<?> looks;
    private volatile boolean over;

    /**
     * Starts the timer.
     *
     * @param left the remaining time
     * @param hasStep whether a step has finished
     */
    TimeLimit(Duration left, StopSignal stop, BooleanSupplier hasStep) {
        looks = clock.scheduleWithFixedDelay(
                () -> poll(stop, hasStep), Math.max(0, left.toMillis()), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns a limit that never expires. */
    static TimeLimit none() {
        return new TimeLimit(Duration.ofDays(Short.MAX_VALUE), StopSignal.never(), () -> false);
    }

    private void poll(StopSignal stop, BooleanSupplier hasStep) {
        if (!over && hasStep.getAsBoolean()) {
            over = true;
            stop.request();
        }
    }

    /** Returns whether this limit has requested a stop. */
    boolean isOver() {
        return over;
    }

    @Override
    public void close() {
        looks.cancel(false);
        clock.shutdownNow();
    }
}
