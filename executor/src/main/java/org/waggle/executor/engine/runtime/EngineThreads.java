package org.waggle.executor.engine.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread pool for libtorch calls. It grows to the peak number of concurrent calls, and a caller gets its previous
 * thread again if that is idle.
 *
 * <p>Tasks run on changing threads, and malloc gives each thread its own arena. Without this pool, memory freed by one
 * step could not be reused by the next.
 */
final class EngineThreads {
    private static final ThreadLocal<@Nullable ExecutorService> LAST = new ThreadLocal<>();

    private final Deque<ExecutorService> idle = new ArrayDeque<>();
    private int started;

    /** Runs a call on an engine thread, waits uninterruptibly, and returns its result or rethrows its exception. */
    <T> T run(Supplier<T> call) {
        ExecutorService thread = take();
        try {
            return CompletableFuture.supplyAsync(call, thread).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw e;
        } finally {
            giveBack(thread);
        }
    }

    private synchronized ExecutorService take() {
        ExecutorService before = LAST.get();
        ExecutorService thread = before != null && idle.remove(before) ? before : idle.poll();
        ExecutorService taken = thread == null ? start(++started) : thread;
        LAST.set(taken);
        return taken;
    }

    private synchronized void giveBack(ExecutorService thread) {
        idle.push(thread);
    }

    private static ExecutorService start(int number) {
        return Executors.newSingleThreadExecutor(work -> {
            Thread thread = new Thread(work, "waggle-engine-" + number);
            thread.setDaemon(true);
            return thread;
        });
    }
}
