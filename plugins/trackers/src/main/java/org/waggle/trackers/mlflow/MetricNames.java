package org.waggle.trackers.mlflow;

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
}
