package org.waggle.sql.database;

import java.util.concurrent.Semaphore;

/** Bounds the queries that one JVM runs at once. The wait for a slot does not count against a query's time. */
final class Slots {
    /** Maximum number of concurrent queries in an embedded database, which uses this machine's CPUs. */
    static final int EMBEDDED = Math.min(4, Runtime.getRuntime().availableProcessors());

    private final Semaphore free;

    Slots(int count) {
        free = new Semaphore(count, true);
    }

    /** Waits until the concurrency limit allows another query, then runs {@code work} within the deadline. */
    <T> T run(Deadline deadline, Deadline.Work<T> work) throws QueryException {
        try {
            free.acquire();
        } catch (InterruptedException e) {
            throw deadline.interrupted(e);
        }
        try {
            return deadline.await(work);
        } finally {
            free.release();
        }
    }
}
