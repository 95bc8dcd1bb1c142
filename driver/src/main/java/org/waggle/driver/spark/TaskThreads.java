package org.waggle.driver.spark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.spark.TaskContext;
import org.apache.spark.TaskContext$;
import org.waggle.executor.call.guard.Background;

/** Runs parts of the current Spark task at the same time. */
public final class TaskThreads {
    private TaskThreads() {}

    /**
     * Runs each part on a thread that belongs to the current task, and returns their results in order. It returns or
     * throws only when all parts have ended, because the task's end frees what they use. An interrupt is passed on.
     *
     * @throws RuntimeException the failure of the first part that failed
     */
    public static <R> List<R> runAll(List<Callable<R>> parts) {
        List<FutureTask<R>> results = parts.stream().map(FutureTask::new).toList();
        if (results.size() == 1) {
            results.get(0).run();
        } else {
            join(results.stream().map(TaskThreads::start).toList());
        }
        List<R> values = new ArrayList<>();
        results.forEach(result -> values.add(valueOf(result)));
        return values;
    }

    private static Thread start(Runnable part) {
        // Spark finds a task's block locks and memory through the thread's context.
        TaskContext task = TaskContext.get();
        Runnable inTask = () -> {
            TaskContext$.MODULE$.setTaskContext(task);
            part.run();
        };
        Thread thread = Background.daemons("Part of " + Thread.currentThread().getName())
                .newThread(inTask);
        thread.start();
        return thread;
    }

    private static void join(List<Thread> threads) {
        boolean isInterrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                    threads.forEach(Thread::interrupt);
                }
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static <R> R valueOf(FutureTask<R> finished) {
        try {
            return finished.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException unchecked
                    ? unchecked
                    : new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            throw new AssertionError("A finished part is not waited for", e);
        }
    }
}
