package org.waggle.executor.call.guard;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Runs calls that mostly wait, such as HTTP requests, on a bounded number of threads. */
public final class Background {
    private static final int IDLE_SECONDS = 30;

    private Background() {}

    /** Returns a first-in, first-out pool of daemon threads, which exit when idle. */
    public static ExecutorService pool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Waits for a call and returns its result, or throws what it threw. */
    public static <R> R await(Future<R> call) {
        try {
            return call.get();
        } catch (InterruptedException e) {
            throw RunException.interrupted(
                    FailureKind.INTERNAL, "Cannot continue: interrupted while waiting for a response", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
        }
    }

    /** Returns a factory of threads with this name, which do not keep the JVM alive. */
    public static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
