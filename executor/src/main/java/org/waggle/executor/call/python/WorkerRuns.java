package org.waggle.executor.call.python;

import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The ids of the runs that own Python workers. Spark cannot notify executors when a run ends. So an id has the run's
 * number and those of the runs that were open at its start, from which an executor can tell that all other earlier runs
 * have ended.
 */
public final class WorkerRuns {
    private static final String DRIVER = UUID.randomUUID().toString();
    private static final Pattern ID = Pattern.compile("(?<driver>[^_]+)_(?<number>\\d+)(?<open>[_\\d]+)");

    /** A run whose id nothing refers to any more has ended too. */
    private static final Map<String, Long> OPEN = new WeakHashMap<>();

    private static long count;

    private WorkerRuns() {}

    /** Returns the id of a new run, which the caller keeps until it passes it to {@link #close}. */
    public static synchronized String open() {
        count++;
        String id = DRIVER + "_" + count
                + OPEN.values().stream().map(String::valueOf).collect(Collectors.joining("_", "_", "_"));
        OPEN.put(id, count);
        return id;
    }

    /** Stops the run's workers in this JVM. Executors stop theirs when a later run starts a worker. */
    public static void close(String run) {
        synchronized (WorkerRuns.class) {
            OPEN.remove(run);
        }
        PythonCalls.stopAll(run);
    }

    /** Returns whether one run had ended when another began; false for ids from elsewhere. */
    static boolean endedBefore(String run, String later) {
        Matcher first = ID.matcher(run);
        Matcher second = ID.matcher(later);
        return first.matches()
                && second.matches()
                && first.group("driver").equals(second.group("driver"))
                && Long.parseLong(first.group("number")) < Long.parseLong(second.group("number"))
                && !second.group("open").contains("_" + first.group("number") + "_");
    }
}
