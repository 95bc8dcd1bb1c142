package org.waggle.trackers.mlflow;

import java.util.Set;

/** Sanitizes metric and parameter names for MLflow. */
final class MetricNames {
    private static final int LONGEST = 250;

    private MetricNames() {}

    /**
     * Replaces characters that MLflow rejects with {@code _}, as in {@code eval/held-out/pass_1}, and truncates long
     * names.
     */
    static String allowed(String name) {
        String allowed = name.replaceAll("[^\\p{L}\\p{N}_./ -]", "_");
        return allowed.substring(0, Math.min(LONGEST, allowed.length()));
    }

    /** Returns whether a name, read as a path, is above or below one of the others. */
    static boolean nests(String name, Set<String> others) {
        return others.stream().anyMatch(other -> other.startsWith(name + "/") || name.startsWith(other + "/"));
    }

    /** Returns a substitute for a name that nests. */
    static String flat(String name) {
        return name.contains("/") ? name.replace('/', '.') : name + ".all";
    }
}
