package org.waggle.driver.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.report.chart.Chart;

/** A run's metrics lines, with the queries that charts need. */
record RunMetrics(List<MetricsLine> lines) {
    /** Names of the policies, in the order of their first lines. */
    List<String> nodes() {
        return lines.stream().map(MetricsLine::node).distinct().toList();
    }

    /** Returns this run with separate lines for each node. */
    RunMetrics byNode() {
        return new RunMetrics(
                lines.stream().flatMap(line -> line.byNode().stream()).toList());
    }

    /** Returns a swarm node's metrics lines that contain the given metric. */
    List<MetricsLine> with(String node, String metric) {
        return lines.stream()
                .filter(line -> line.node().equals(node) && line.number(metric).isPresent())
                .toList();
    }

    /** Returns the metric's scaled value in each line, or 0 where it is absent. */
    static double[] values(List<MetricsLine> lines, String metric, double scale) {
        return lines.stream()
                .mapToDouble(line -> scale * line.number(metric).orElse(0))
                .toArray();
    }

    /** Returns the metric names that start with the prefix, sorted. */
    List<String> metrics(String prefix) {
        return lines.stream()
                .flatMap(line -> line.numbers().keySet().stream())
                .filter(name -> name.startsWith(prefix))
                .sorted()
                .distinct()
                .toList();
    }

    /** Splits the run into its phases, in order. */
    List<RunMetrics> byPhase() {
        return lines.stream()
                .collect(Collectors.groupingBy(MetricsLine::phase, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(RunMetrics::new)
                .toList();
    }

    /** Returns whether an evaluator's mean reward ever differs from its accuracy, unlike that of a 0/1 reward. */
    boolean isGraded(String evaluator) {
        String prefix = "eval/" + evaluator;
        return lines.stream()
                .anyMatch(line -> line.number(prefix + "/mean-score").isPresent()
                        && !line.number(prefix + "/mean-score").equals(line.number(prefix + "/pass@1")));
    }

    /** Returns a mark at the start of each phase, half a step before its first step. */
    List<Chart.Mark> phases() {
        List<Chart.Mark> marks = new ArrayList<>();
        String phase = "";
        for (MetricsLine line : lines) {
            if (!line.phase().equals(phase)) {
                phase = line.phase();
                marks.add(new Chart.Mark(line.step() + (line.isInitial() ? 0.5 : -0.5), phase));
            }
        }
        return marks;
    }

    /** Returns the total time of all steps, counting the slowest node of each step. */
    double seconds() {
        return lines.stream()
                .collect(Collectors.toMap(
                        MetricsLine::step, line -> line.number("time/step").orElse(0), Math::max))
                .values()
                .stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }
}
