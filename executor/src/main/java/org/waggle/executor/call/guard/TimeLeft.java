package org.waggle.executor.call.guard;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The time left before a guarded call times out, for components that block, for example on a service. */
public final class TimeLeft {
    private static final ThreadLocal<@Nullable Long> END = new ThreadLocal<>();

    private TimeLeft() {}

    /** Sets the deadline of the next call on this thread. */
    static void begins(Duration limit) {
        END.set(System.nanoTime() + limit.toNanos());
    }

    /** Returns the time left for this thread's call, negative once it is over; empty if the call has no time limit. */
    public static Optional<Duration> here() {
        return Optional.ofNullable(END.get()).map(end -> Duration.ofNanos(end - System.nanoTime()));
    }
}
