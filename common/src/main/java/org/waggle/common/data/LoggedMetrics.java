package org.waggle.common.data;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link Remark#metrics} of one or more completions. Between stages they travel in {@link Completion#extra}.
 *
 * @param values all logged values by the metric's name, in order
 */
public record LoggedMetrics(Map<String, List<Double>> values) implements Serializable {
    /** Prefix of a metric's key in {@link Completion#extra}. */
    public static final String PREFIX = "metric/";

    /** Name prefix of metrics whose values are hashes. Such values are compared between completions, not averaged. */
    public static final String HASHES = "(hashes)/";

    /** No metrics. */
    public static final LoggedMetrics NONE = new LoggedMetrics(Map.of());

    /** Returns the metrics that were logged for a group's completions. */
    public static LoggedMetrics of(Group group) {
        return concat(group.completions().stream()
                .flatMap(completion -> completion.extra().entrySet().stream())
                .filter(entry -> entry.getKey().startsWith(PREFIX))
                .map(entry -> new LoggedMetrics(Map.of(
                        entry.getKey().substring(PREFIX.length()),
                        entry.getValue().lines().map(Double::valueOf).toList()))));
    }

    /** Merges metrics, concatenating the values that were logged under the same name. */
    public static LoggedMetrics concat(Stream<LoggedMetrics> parts) {
        Map<String, List<Double>> all = new TreeMap<>();
        parts.forEach(part -> part.values.forEach((name, logged) ->
                all.computeIfAbsent(name, any -> new ArrayList<>()).addAll(logged)));
        return new LoggedMetrics(all);
    }

    /**
     * Returns the metrics as entries of {@link Completion#extra}, with each metric's values separated by line breaks.
     */
    public Map<String, String> asExtra() {
        Map<String, String> extra = new TreeMap<>();
        values.forEach((name, logged) ->
                extra.put(PREFIX + name, logged.stream().map(String::valueOf).collect(Collectors.joining("\n"))));
        return extra;
    }

    /** Returns the mean of each metric. */
    public SortedMap<String, Double> means() {
        SortedMap<String, Double> means = new TreeMap<>();
        values.forEach((name, logged) ->
                logged.stream().mapToDouble(Double::doubleValue).average().ifPresent(mean -> means.put(name, mean)));
        means.keySet().removeIf(name -> name.startsWith(HASHES));
        return means;
    }
}
