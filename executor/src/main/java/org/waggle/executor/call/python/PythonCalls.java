package org.waggle.executor.call.python;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Sends requests to a worker process that starts on first use and stays alive between steps. */
public final class PythonCalls {
    private static final Map<Key, PythonCalls> ALL = new ConcurrentHashMap<>();

    /** Idle time after which a new run stops a worker of which it cannot tell whether it is still needed. */
    private static final Duration ABANDONED = Duration.ofMinutes(5);

    private volatile @Nullable PythonProcess process;
    private final Map<String, Boolean> asyncFunctions = new ConcurrentHashMap<>();
    private final Map<String, Pool> pools = new ConcurrentHashMap<>();
    private final Object turn = new Object();
    private final ReadWriteLock episodes = new ReentrantReadWriteLock(true);
    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile long lastUsedNanos = System.nanoTime();

    /**
     * Identifies a worker. It includes the Spark session's file folder, because a driver can outlive its session and an
     * old worker would keep looking in the old folder.
     */
    private record Key(String run, Object code, Optional<Path> sparkFiles) {}

    /** Additional workers that run the same code as this worker, and stop with it. */
    public interface Pool {
        /** Returns whether an episode is open, so that idle workers are still needed. */
        boolean hasEpisodes();

        /** Stops the pool's worker processes. */
        void stop();
    }

    /** Creates an unshared worker, which the caller must {@link #stop}. */
    public PythonCalls() {}

    /**
     * Returns this JVM's Python worker for the given run and code. If {@code run} is empty, the worker lives as long as
     * the JVM.
     */
    public static PythonCalls of(String run, Object code) {
        Key key = new Key(run, code, PythonProcess.sparkFiles());
        if (!ALL.containsKey(key)) {
            stopIf((other, calls) -> WorkerRuns.endedBefore(other.run, run)
                    || (!other.run.isEmpty() && !other.run.equals(run) && calls.isAbandoned()));
        }
        return ALL.computeIfAbsent(key, any -> new PythonCalls());
    }

    static void stopAll(String run) {
        stopIf((key, calls) -> key.run.equals(run));
    }

    private static void stopIf(BiPredicate<Key, PythonCalls> isOver) {
        ALL.forEach((key, calls) -> {
            if (isOver.test(key, calls) && ALL.remove(key, calls)) {
                calls.stop();
            }
        });
    }

    private boolean isAbandoned() {
        return inFlight.get() == 0
                && System.nanoTime() - lastUsedNanos > ABANDONED.toNanos()
                && pools.values().stream().noneMatch(Pool::hasEpisodes);
    }

    /** Returns the memory that the worker has allocated; 0 if it is not running, or the system does not report it. */
    public long residentBytes() {
        PythonProcess current = process;
        return current == null ? 0 : current.residentBytes();
    }

    /** Stops this Python worker and the additional workers in its pools. */
    public void stop() {
        pools.values().forEach(Pool::stop);
        Optional.ofNullable(process).ifPresent(PythonProcess::stop);
    }

    /** Returns the pool of additional workers registered under {@code key}, creating it on first use. */
    public <P extends Pool> P pool(String key, Class<P> type, Supplier<P> create) {
        return type.cast(pools.computeIfAbsent(key, any -> create.get()));
    }

    /**
     * Returns the response to a request; the time limit starts when earlier calls have ended. A process that does not
     * respond in time is killed.
     *
     * @param function names the callee in messages
     * @param start starts a process if none is running
     */
    public String call(String function, Supplier<PythonProcess> start, String request, int timeoutSeconds) {
        synchronized (turn) {
            try {
                return callConcurrently(function, start, request, timeoutSeconds);
            } finally {
                // The abandoned call would block all later ones.
                if (Thread.currentThread().isInterrupted()) {
                    Optional.ofNullable(process).ifPresent(current -> current.end(new InterruptedException()));
                }
            }
        }
    }

    /** Returns whether a function is a coroutine function; it is inspected once. */
    public boolean isAsync(String function, BooleanSupplier inspect) {
        return asyncFunctions.computeIfAbsent(function, any -> inspect.getAsBoolean());
    }

    /** As {@link #call}, for a request that the worker serves alongside others. */
    public String callConcurrently(String function, Supplier<PythonProcess> start, String request, int timeoutSeconds) {
        return shared(start, current -> {
            try {
                return response(function, current, request, timeoutSeconds);
            } catch (InterruptedException e) {
                throw RunException.interrupted(
                        FailureKind.INTERNAL, "Cannot call %s: interrupted".formatted(function), e);
            }
        });
    }

    private static String response(String function, PythonProcess current, String request, int timeoutSeconds)
            throws InterruptedException {
        try {
            return current.send(request).get(timeoutSeconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            current.end(e);
            throw RunException.input(
                    "Cannot call %s: it took longer than %d s (timeout-seconds)", function, timeoutSeconds);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw RunException.input("Cannot call %s: a concurrent call exceeded timeout-seconds", function);
            }
            // Read before the kill, which would replace it.
            String cause = current.exitCode();
            current.end(e);
            throw RunException.input("Cannot call %s: its process ended%s", function, cause);
        }
    }

    /**
     * Runs {@code requests} on the worker process, concurrently with other shared calls but never during an exclusive
     * call.
     */
    public <R> R shared(Supplier<PythonProcess> start, Function<PythonProcess, R> requests) {
        return holding(episodes.readLock(), start, requests);
    }

    /** Runs {@code requests} with exclusive use of the worker process. */
    public <R> R exclusive(Supplier<PythonProcess> start, Function<PythonProcess, R> requests) {
        return holding(episodes.writeLock(), start, requests);
    }

    private <R> R holding(Lock lock, Supplier<PythonProcess> start, Function<PythonProcess, R> requests) {
        inFlight.incrementAndGet();
        lock.lock();
        try {
            return requests.apply(running(start));
        } finally {
            lock.unlock();
            lastUsedNanos = System.nanoTime();
            inFlight.decrementAndGet();
        }
    }

    private synchronized PythonProcess running(Supplier<PythonProcess> start) {
        PythonProcess current = process;
        if (current == null || !current.isAlive()) {
            current = start.get();
            process = current;
        }
        return current;
    }
}
