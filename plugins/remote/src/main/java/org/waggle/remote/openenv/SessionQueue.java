package org.waggle.remote.openenv;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The queue of this JVM's episodes that wait for a session on a full OpenEnv server. Only the episode at the head of
 * the queue retries. It retries at once when a session of this JVM closes, and otherwise at intervals, because other
 * executors close sessions too.
 */
final class SessionQueue {
    private static final Map<String, SessionQueue> BY_URL = new ConcurrentHashMap<>();
    private static final int RETRY_MILLIS = 200;

    private final ReentrantLock first = new ReentrantLock(true);
    private final Semaphore releases = new Semaphore(0);
    private volatile long lastAdmissionNanos = System.nanoTime();

    static SessionQueue of(String url) {
        return BY_URL.computeIfAbsent(url, any -> new SessionQueue());
    }

    /**
     * Repeats an attempt until it succeeds.
     *
     * @param limit maximum time in which no episode is admitted, so a long queue that advances does not time out
     * @return empty if the limit is exceeded
     */
    <S> Optional<S> admit(Supplier<Optional<S>> attempt, Duration limit) {
        long arrivalNanos = System.nanoTime();
        Optional<S> session = first.isLocked() ? Optional.empty() : recorded(attempt.get());
        try {
            return session.isPresent() ? session : queued(attempt, limit, arrivalNanos);
        } catch (InterruptedException e) {
            throw Inbox.interrupted(e);
        }
    }

    private <S> Optional<S> queued(Supplier<Optional<S>> attempt, Duration limit, long arrivalNanos)
            throws InterruptedException {
        first.lockInterruptibly();
        try {
            while (System.nanoTime() - Math.max(arrivalNanos, lastAdmissionNanos) < limit.toNanos()) {
                releases.drainPermits();
                Optional<S> session = recorded(attempt.get());
                if (session.isPresent()) {
                    return session;
                }
                releases.tryAcquire(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
            return Optional.empty();
        } finally {
            first.unlock();
        }
    }

    private <S> Optional<S> recorded(Optional<S> session) {
        if (session.isPresent()) {
            lastAdmissionNanos = System.nanoTime();
        }
        return session;
    }

    /** Records that a session of this JVM has closed. */
    void released() {
        releases.release();
    }
}
