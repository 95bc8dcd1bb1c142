package org.waggle.executor.engine;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * Times concurrent lanes, each on its own thread. After one warm-up round, it runs at least two rounds and for at least
 * a second, and reports the fastest.
 *
 * @param clock returns a time in nanoseconds
 */
public record LaneTimer(int lanes, LongSupplier clock) {
    private static final int MIN_ROUNDS = 2;
    private static final double MIN_SECONDS = 1;
    private static final double NANOS = 1e9;

    /** Creates a timer that measures wall time. */
    public LaneTimer(int lanes) {
        this(lanes, System::nanoTime);
    }

    /** Returns the seconds of the fastest round, in which each lane runs the work once. */
    public double seconds(Runnable work) {
        List<Callable<Object>> all = Collections.nCopies(lanes, Executors.callable(work));
        ExecutorService threads = Executors.newFixedThreadPool(lanes);
        try {
            round(threads, all);
            double best = Double.POSITIVE_INFINITY;
            double spent = 0;
            for (int round = 0; round < MIN_ROUNDS || spent < MIN_SECONDS; round++) {
                double seconds = round(threads, all);
                best = Math.min(best, seconds);
                spent += seconds;
            }
            return best;
        } finally {
            threads.shutdownNow();
        }
    }

    private double round(ExecutorService threads, List<Callable<Object>> all) {
        long start = clock.getAsLong();
        try {
            for (Future<Object> lane : threads.invokeAll(all)) {
                lane.get();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RunException known) {
                throw known;
            }
            throw new RunException(FailureKind.INTERNAL, "Cannot measure: a lane threw " + e.getCause(), e);
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.INTERNAL, "Cannot measure: interrupted", e);
        }
        return (clock.getAsLong() - start) / NANOS;
    }
}
