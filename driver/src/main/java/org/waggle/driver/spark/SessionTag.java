package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;

/**
 * Tells a task which of a context's sessions it works for. A tag is random, so it may appear in Spark's event log.
 *
 * @param id unique for each session
 */
public record SessionTag(String id) implements Serializable {
    /** The job property that holds the id. */
    static final String PROPERTY = "waggle.session";

    private static final String WITH_VARIABLES = "+variables";
    private static final Map<SparkSession, String> IDS = new WeakHashMap<>();

    /**
     * The ids that running tasks were given. A task's properties must not change: in local mode the tasks of a stage
     * share them, and a Python worker hangs if they grow while Spark is sending them to it.
     */
    private static final Map<TaskContext, String> APPLIED = Collections.synchronizedMap(new WeakHashMap<>());

    /** Whom a helper thread works for. */
    private static final ThreadLocal<Caller> INHERITED = ThreadLocal.withInitial(() -> new Caller(null, null));

    private record Caller(
            @Nullable SessionTag tag, @Nullable TaskContext task) {}

    /** Returns a session's tag. */
    public static synchronized SessionTag of(SparkSession session) {
        String id = IDS.computeIfAbsent(session, any -> UUID.randomUUID().toString());
        return new SessionTag(SessionVariables.of(session).isEmpty() ? id : id + WITH_VARIABLES);
    }

    /** Returns whether the session has {@link SessionVariables}. If not, executors need not ask for them. */
    boolean hasVariables() {
        return id.endsWith(WITH_VARIABLES);
    }

    /** Returns the tag of the calling task or, outside one, of the running session. */
    static Optional<SessionTag> ofCaller() {
        return Optional.ofNullable(TaskContext.get())
                .map(task -> APPLIED.getOrDefault(task, task.getLocalProperty(PROPERTY)))
                .map(SessionTag::new)
                .or(() -> Optional.ofNullable(INHERITED.get().tag()))
                // Commands that never start Spark should not load its SQL classes.
                .or(() -> SparkEnv.get() == null
                        ? Optional.empty()
                        : SparkSessions.running().map(SessionTag::of));
    }

    /** Returns the task that this thread runs or helps, or null. */
    static @Nullable TaskContext taskOfCaller() {
        return TaskContext.get() == null ? INHERITED.get().task() : TaskContext.get();
    }

    /** Wraps work so that it has the caller's tag even on another thread. */
    public static <R> Callable<R> inherited(Callable<R> work) {
        Caller caller = new Caller(ofCaller().orElse(null), taskOfCaller());
        return () -> {
            Caller before = INHERITED.get();
            INHERITED.set(caller);
            try {
                return work.call();
            } finally {
                INHERITED.set(before);
            }
        };
    }

    /** Tags the calling task. A DataFrame's rows need this, because any thread may submit their job at any time. */
    public void applyToTask() {
        APPLIED.put(TaskContext.get(), id);
    }

    /** Returns the session; empty on an executor, or once nothing refers to it. */
    Optional<SparkSession> session() {
        synchronized (SessionTag.class) {
            return IDS.entrySet().stream()
                    .filter(entry -> id.startsWith(entry.getValue()))
                    .map(Map.Entry::getKey)
                    .findFirst();
        }
    }
}
