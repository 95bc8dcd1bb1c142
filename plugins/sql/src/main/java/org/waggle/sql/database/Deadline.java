package org.waggle.sql.database;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * Bounds the wait for a database that neither responds nor honours a cancellation. Missing the deadline counts as a
 * database failure, not as a wrong query.
 *
 * @param database the database's name in messages
 */
record Deadline(String database, SqlLimits limits) {
    /**
     * Stack size of a query thread. DuckDB recurses over nested expressions, and an overflow in native code would crash
     * the JVM.
     */
    private static final long STACK_BYTES = 64 << 20;

    /** Work with a database. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws QueryException;
    }

    /** Returns the time for connecting, querying and cancelling together. */
    Duration duration() {
        return Duration.ofMillis((long) (3000 * limits.timeoutSeconds())).plusSeconds(10);
    }

    /** Runs work on another thread, which is abandoned if it is late. */
    <T> T await(Work<T> work) throws QueryException {
        FutureTask<T> task = new FutureTask<>(work::run);
        Thread thread = new Thread(null, task, "waggle-sql", STACK_BYTES);
        thread.setDaemon(true);
        thread.start();
        try {
            return task.get(duration().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw RunException.input(
                    "Cannot query %s: no response for %d s (3 × limits.timeout-seconds + 10)",
                    database, duration().toSeconds());
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof QueryException invalid) {
                throw invalid;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
        }
    }

    RunException interrupted(InterruptedException cause) {
        return RunException.interrupted(
                FailureKind.INTERNAL, "Cannot query %s: interrupted".formatted(database), cause);
    }
}
