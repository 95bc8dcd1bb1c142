package org.waggle.driver.report.track;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.Tracker;
import org.waggle.common.spi.TrackingSession;
import org.waggle.executor.call.guard.Background;

/**
 * One tracker's event queue and the thread that sends it, in order. Failed events are retried with exponential backoff
 * of up to a minute, and rejected ones are skipped. Each problem is reported to the user once.
 */
final class TrackerQueue {
    private static final int MAX_STEPS = 100;
    private static final long SHORTEST_PAUSE_MILLIS = 1_000;
    private static final long LONGEST_PAUSE_MILLIS = 60_000;

    private final Tracker tracker;
    private final TrackedRun run;
    private final IntFunction<List<TrackedSample>> samples;
    private final Consumer<String> log;
    private final Thread thread;
    private final Deque<TrackerEvent> waiting = new ArrayDeque<>();
    private final Set<String> refusals = new HashSet<>();
    private long lastTryNanos = Long.MAX_VALUE;
    private boolean isOver;
    private int failures;
    private long pauseMillis = SHORTEST_PAUSE_MILLIS;
    private int given;
    private @Nullable TrackingSession session;

    /**
     * Starts the thread.
     *
     * @param samples reads some completions of a step
     * @param log receives messages for the user, on the tracker's thread
     */
    TrackerQueue(Tracker tracker, TrackedRun run, IntFunction<List<TrackedSample>> samples, Consumer<String> log) {
        this.tracker = tracker;
        this.run = run;
        this.samples = samples;
        this.log = log;
        this.thread = Background.daemons("tracker-" + tracker.getClass().getSimpleName())
                .newThread(this::work);
        thread.start();
    }

    /** Queues an event, unless delivery has ended or the user has not asked for it. */
    synchronized void add(TrackerEvent event) {
        if (!isOver && event.isFor(tracker)) {
            waiting.add(event);
            notifyAll();
        }
    }

    /** Sets a deadline, after which failed events are no longer retried. */
    synchronized void endWithin(Duration patience) {
        lastTryNanos = System.nanoTime() + patience.toNanos();
        notifyAll();
    }

    /** Waits up to {@code patience} and returns whether the thread has ended, having sent everything or given up. */
    boolean isOverWithin(Duration patience) throws InterruptedException {
        thread.join(Math.max(1, patience.toMillis()));
        return !thread.isAlive();
    }

    /** Stops delivery and returns a message listing the unsent events, or an empty string if there are none. */
    synchronized String stopAndReport() {
        isOver = true;
        thread.interrupt();
        String unsent = UnsentEvents.text(waiting);
        return unsent.isEmpty() ? "" : "%s did not receive %s".formatted(title(), unsent);
    }

    private void work() {
        try {
            for (List<TrackerEvent> next = next(); !next.isEmpty(); next = next()) {
                if (isDone(next)) {
                    done(next.size());
                } else {
                    pause();
                }
            }
        } catch (InterruptedException e) {
            // The run has stopped waiting for this tracker.
            Thread.currentThread().interrupt();
        }
        close();
    }

    /** Waits for the next event, batching consecutive step metrics. Returns an empty list once delivery has ended. */
    private synchronized List<TrackerEvent> next() throws InterruptedException {
        while (waiting.isEmpty() && !isOver) {
            wait();
        }
        List<TrackerEvent> next = new ArrayList<>();
        for (TrackerEvent event : waiting) {
            boolean fits = next.isEmpty()
                    || (event instanceof TrackerEvent.Metrics
                            && next.get(0) instanceof TrackerEvent.Metrics
                            && next.size() < MAX_STEPS);
            if (isOver || !fits) {
                break;
            }
            next.add(event);
        }
        return next;
    }

    private synchronized void done(int count) {
        for (int i = 0; i < count && !waiting.isEmpty(); i++) {
            isOver |= waiting.remove() instanceof TrackerEvent.End;
        }
    }

    /** Waits before a retry. After the run has ended, retries are at most a second apart until the deadline. */
    private synchronized void pause() throws InterruptedException {
        long begin = System.nanoTime();
        for (long left = pauseMillis(); left > 0; left = pauseMillis() - millisSince(begin)) {
            wait(left);
        }
        pauseMillis = Math.min(LONGEST_PAUSE_MILLIS, 2 * pauseMillis);
        isOver |= isEnding() && System.nanoTime() - lastTryNanos >= 0;
    }

    private long pauseMillis() {
        return isEnding() ? Math.min(SHORTEST_PAUSE_MILLIS, pauseMillis) : pauseMillis;
    }

    private boolean isEnding() {
        return lastTryNanos < Long.MAX_VALUE;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** Sends events and returns whether they need no retry, because they were delivered or rejected. */
    private boolean isDone(List<TrackerEvent> events) {
        try {
            hand(events);
            failures = 0;
            pauseMillis = SHORTEST_PAUSE_MILLIS;
            return true;
        } catch (Exception | LinkageError e) {
            boolean isRefused = e instanceof RunException known && known.kind() == FailureKind.INPUT;
            if (isRefused && session == null) {
                refused(e, "this tracker is disabled");
                abandon();
            } else if (isRefused) {
                refused(e, "this event is skipped");
            } else {
                close();
                away(e);
            }
            return isRefused;
        }
    }

    private void hand(List<TrackerEvent> events) {
        if (events.get(0) instanceof TrackerEvent.Start start) {
            close();
            given = start.finished();
        }
        TrackingSession open = opened();
        if (events.get(0) instanceof TrackerEvent.Metrics) {
            List<TrackedStep> steps = events.stream()
                    .map(event -> ((TrackerEvent.Metrics) event).step())
                    .toList();
            open.steps(steps);
            given = Math.max(given, steps.get(steps.size() - 1).number());
        } else if (events.get(0) instanceof TrackerEvent.Samples chosen) {
            List<TrackedSample> read = samples.apply(chosen.step());
            if (!read.isEmpty()) {
                open.samples(chosen.step(), read);
            }
        } else if (events.get(0) instanceof TrackerEvent.Model last) {
            open.model(last.model());
        } else if (events.get(0) instanceof TrackerEvent.End end) {
            open.end(end.how());
        }
    }

    private TrackingSession opened() {
        TrackingSession open = session;
        if (open == null) {
            open = tracker.open(new TrackedRun(run.recipe(), run.name(), given, run.parameters(), run.files()));
            session = open;
        }
        return open;
    }

    /** Reports an outage on the second consecutive failure. A single one may just be a stale connection. */
    private void away(Throwable failure) {
        failures++;
        if (failures == 2 && !isOver()) {
            log.accept("%s is temporarily unavailable: %s (training continues; will retry)"
                    .formatted(title(), reason(failure)));
        }
    }

    private void refused(Throwable failure, String consequence) {
        if (refusals.add(reason(failure))) {
            log.accept("%s: %s (training continues, %s)".formatted(title(), reason(failure), consequence));
        }
    }

    private synchronized boolean isOver() {
        return isOver;
    }

    private synchronized void abandon() {
        waiting.clear();
        isOver = true;
    }

    private void close() {
        TrackingSession open = session;
        session = null;
        if (open != null) {
            try {
                open.close();
            } catch (RuntimeException e) {
                away(e);
            }
        }
    }

    private String title() {
        try {
            return tracker.title();
        } catch (RuntimeException e) {
            return tracker.getClass().getSimpleName();
        }
    }

    private static String reason(Throwable failure) {
        return failure instanceof RunException
                ? OneLine.of(String.valueOf(failure.getMessage()))
                : Secrets.redact(OneLine.of(failure));
    }
}
