package org.waggle.driver.observe;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.waggle.driver.observe.metrics.MetricsLine;

/** Holds the latest value of each metric in this process. Values outlive their run until the next one starts. */
public final class LatestMetrics {
    private static final LatestMetrics THIS_PROCESS = new LatestMetrics();

    private final Map<String, Double> newest = new ConcurrentHashMap<>();
    private final List<Consumer<String>> watchers = new CopyOnWriteArrayList<>();

    LatestMetrics() {}

    /** Returns the process-wide instance, which the Spark plugin reads. */
    public static LatestMetrics ofThisProcess() {
        return THIS_PROCESS;
    }

    /** Forgets an earlier run's metrics. Gauges that are already registered read NaN until they get a new value. */
    public void clear() {
        newest.clear();
    }

    /** Publishes a finished step's metrics, plus {@code step} and {@code updates}. */
    public void show(MetricsLine line) {
        put("step", line.step());
        put("updates", (double) line.updates());
        line.numbers().forEach(this::put);
    }

    private void put(String name, double value) {
        if (newest.put(name, value) == null) {
            watchers.forEach(watcher -> watcher.accept(name));
        }
    }

    /** Returns the metric names seen so far. */
    Set<String> names() {
        return Set.copyOf(newest.keySet());
    }

    /** The newest value; NaN if there is none. */
    double number(String name) {
        return newest.getOrDefault(name, Double.NaN);
    }

    /** Registers a listener for new metric names. */
    void watch(Consumer<String> watcher) {
        watchers.add(watcher);
    }

    void unwatch(Consumer<String> watcher) {
        watchers.remove(watcher);
    }
}
