package org.waggle.common.episode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Observation;
import org.waggle.common.data.ToolCall;

/**
 * Measures how often a tool returns the same result for different arguments. That reveals a failing tool, whatever the
 * wording of its error. Episodes log hashes of their calls, so the measure covers a whole step without sending text to
 * the driver.
 */
public final class RepeatedResults {
    /**
     * Suffix of the metric that counts a tool's distinct calls in a step. The metric is absent if there are fewer than
     * two.
     */
    public static final String DISTINCT_CALLS = "/distinct_calls";

    /** Suffix of the metric for the fraction of a tool's distinct calls that returned its most common result. */
    public static final String SAME_RESULT_RATE = "/same_result_rate";

    private static final String PREFIX = LoggedMetrics.HASHES + EpisodeMetrics.TOOLS;

    private RepeatedResults() {}

    /** The hashes of a call's arguments and of its {@link ResultTemplate}. */
    private record Call(double arguments, double result, boolean isNumber) {
        static final int VALUES = 3;

        static Call of(ToolCall call, Observation observation) {
            String template = ResultTemplate.of(observation.content(), call.arguments());
            boolean isNumber = template.chars().anyMatch(Character::isDigit)
                    && template.chars().noneMatch(Character::isLetter);
            return new Call(call.arguments().hashCode(), template.hashCode(), isNumber);
        }

        static Stream<Call> decoded(List<Double> values) {
            return IntStream.iterate(0, i -> i + VALUES <= values.size(), i -> i + VALUES)
                    .mapToObj(i -> new Call(values.get(i), values.get(i + 1), values.get(i + 2) == 1));
        }

        List<Double> encoded() {
            return List.of(arguments, result, isNumber ? 1.0 : 0.0);
        }
    }

    /**
     * Returns the hashes of an episode's tool calls, by metric name. Skips a turn that terminates the episode, since a
     * call such as submitting an answer need not return a meaningful result.
     */
    static Map<String, List<Double>> hashes(Trajectory episode, List<String> tools) {
        Map<String, List<Double>> hashes = new TreeMap<>();
        int turns = episode.turns().size() - (episode.end() == Trajectory.End.TERMINATED ? 1 : 0);
        for (Trajectory.Turn turn : episode.turns().subList(0, Math.max(0, turns))) {
            for (String tool : tools) {
                calls(turn, tool, Call::of)
                        .forEach(call -> hashes.computeIfAbsent(PREFIX + tool, any -> new ArrayList<>())
                                .addAll(call.encoded()));
            }
        }
        return hashes;
    }

    /**
     * Pairs a turn's calls of one tool with their results. Async tools may return last, so results match the call order
     * only within one tool.
     */
    static <T> Stream<T> calls(Trajectory.Turn turn, String tool, BiFunction<ToolCall, Observation, T> pair) {
        List<ToolCall> calls = turn.action().calls().stream()
                .filter(call -> call.name().equals(tool))
                .toList();
        List<Observation> results = turn.observations().stream()
                .filter(result -> result.name().equals(tool))
                .toList();
        return IntStream.range(0, Math.min(calls.size(), results.size()))
                .mapToObj(i -> pair.apply(calls.get(i), results.get(i)));
    }

    /** Returns the metrics of a step, given what each of its groups logged. */
    public static Map<String, Double> metrics(List<LoggedMetrics> groups) {
        Map<String, Double> metrics = new TreeMap<>();
        LoggedMetrics.concat(groups.stream()).values().forEach((name, values) -> {
            List<Call> calls =
                    name.startsWith(PREFIX) ? Call.decoded(values).distinct().toList() : List.of();
            if (calls.size() >= 2) {
                long problems = groups.stream()
                        .filter(group -> group.values().containsKey(name))
                        .count();
                String tool = name.substring(LoggedMetrics.HASHES.length());
                metrics.put(tool + DISTINCT_CALLS, (double) calls.size());
                metrics.put(tool + SAME_RESULT_RATE, (double) mostRepeated(calls, problems) / calls.size());
            }
        });
        return metrics;
    }

    /**
     * Returns how many calls share the most common result, at least 1. Ignores numeric results if there is only one
     * problem, since different calculations are then expected to agree.
     */
    private static long mostRepeated(List<Call> calls, long problems) {
        return calls.stream()
                .filter(call -> problems > 1 || !call.isNumber())
                .collect(Collectors.groupingBy(Call::result, Collectors.counting()))
                .values()
                .stream()
                .reduce(1L, Math::max);
    }
}
