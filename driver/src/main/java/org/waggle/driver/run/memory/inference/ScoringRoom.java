package org.waggle.driver.run.memory.inference;

import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;

/**
 * The GPU memory that a plan has set aside for each task's LLM judges. A judge cannot work this out by itself, because
 * it does not know what else is on the GPU.
 */
public final class ScoringRoom {
    private static final String PROPERTY = "waggle.scoringBytes";

    /** The property of the task that a helper thread works for. */
    private static final ThreadLocal<@Nullable String> INHERITED = new ThreadLocal<>();

    /** The room of each inference that is under way in this process. */
    private static final Queue<Long> OF_PROCESS = new ConcurrentLinkedQueue<>();

    private ScoringRoom() {}

    /** Runs work whose Spark jobs tell their tasks the room. */
    public static <R> R inJobs(JavaSparkContext spark, OptionalLong bytes, Supplier<R> work) {
        String before = spark.getLocalProperty(PROPERTY);
        bytes.ifPresent(room -> spark.setLocalProperty(PROPERTY, Long.toString(room)));
        try {
            return work.get();
        } finally {
            spark.setLocalProperty(PROPERTY, before);
        }
    }

    /** Runs work during which the room holds for all threads of this process, such as those of episodes. */
    static <R> R inProcess(long bytes, Supplier<R> work) {
        OF_PROCESS.add(bytes);
        try {
            return work.get();
        } finally {
            OF_PROCESS.remove(bytes);
        }
    }

    /** Returns the calling task's room; empty if nothing was planned. */
    static OptionalLong ofCaller() {
        return Stream.concat(Stream.ofNullable(property()).map(Long::valueOf), OF_PROCESS.stream())
                .mapToLong(Long::longValue)
                .min();
    }

    /** Wraps work so that it has the calling task's room even on another thread. */
    static <R> Callable<R> inherited(Callable<R> work) {
        String room = property();
        return () -> {
            String before = INHERITED.get();
            INHERITED.set(room);
            try {
                return work.call();
            } finally {
                INHERITED.set(before);
            }
        };
    }

    private static @Nullable String property() {
        TaskContext task = TaskContext.get();
        return task == null ? INHERITED.get() : task.getLocalProperty(PROPERTY);
    }
}
