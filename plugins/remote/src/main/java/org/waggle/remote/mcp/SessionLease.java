package org.waggle.remote.mcp;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * An episode's hold on a session. A session closes with its last lease, except that a working shared one waits a few
 * seconds for the next episode. A failed shared session is replaced, so it fails only the calls that were running.
 */
final class SessionLease implements AutoCloseable {
    private static final int IDLE_SECONDS = 10;

    /** The shared sessions, by their settings. This map's lock also guards all lease counters. */
    private static final Map<Mcp, Counted> SHARED = new HashMap<>();

    private final Mcp settings;
    private Counted held;

    private static final class Counted {
        private final McpSession session;
        private long acquired;
        private long released;

        Counted(Mcp settings) {
            this.session = new McpSession(settings);
        }
    }

    SessionLease(Mcp settings) {
        this.settings = settings;
        this.held = acquire(settings);
    }

    private static Counted acquire(Mcp settings) {
        synchronized (SHARED) {
            Counted counted = settings.shared()
                    ? SHARED.compute(
                            settings, (key, last) -> last == null || last.session.hasFailed() ? new Counted(key) : last)
                    : new Counted(settings);
            counted.acquired++;
            return counted;
        }
    }

    /** Returns the session for the next request. */
    McpSession session() {
        if (settings.shared() && held.session.hasFailed() && held.session.hasStarted()) {
            Counted failed = held;
            held = acquire(settings);
            release(failed);
        }
        return held.session;
    }

    @Override
    public void close() {
        release(held);
    }

    private void release(Counted counted) {
        long acquired;
        synchronized (SHARED) {
            if (++counted.released < counted.acquired) {
                return;
            }
            acquired = counted.acquired;
        }
        if (settings.shared() && !counted.session.hasFailed()) {
            CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS)
                    .execute(() -> closeIfIdle(counted, acquired));
        } else {
            closeIfIdle(counted, acquired);
        }
    }

    /** Closes a session unless it has been acquired again. */
    private void closeIfIdle(Counted counted, long acquired) {
        synchronized (SHARED) {
            if (counted.acquired != acquired) {
                return;
            }
            SHARED.remove(settings, counted);
        }
        counted.session.close();
    }
}
