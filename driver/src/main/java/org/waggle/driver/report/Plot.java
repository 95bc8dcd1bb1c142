package org.waggle.driver.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.report.chart.Chart;
import org.waggle.driver.report.chart.ChartSeries;

/**
 * The definition of a chart of metrics.
 *
 * @param unit the y-axis label, including the unit
 * @param range the y-axis range
 * @param scale the factor that converts metrics to the unit
 * @param labels legend labels by metric name; metrics that the run lacks are omitted
 */
record Plot(String title, String unit, Chart.Range range, double scale, Map<String, String> labels) {
    /** The chart, with one line for each metric and node; empty if the run has none of the metrics. */
    Optional<Chart> chart(RunMetrics run) {
        List<ChartSeries> series = new ArrayList<>();
        labels.forEach((metric, label) -> {
            List<String> nodes = run.nodes().stream()
                    .filter(node -> !run.with(node, metric).isEmpty())
                    .toList();
            nodes.forEach(node -> series.add(
                    series(nodes.size() == 1 ? label : node + ": " + label, metric, run.with(node, metric))));
        });
        return series.isEmpty()
                ? Optional.empty()
                : Optional.of(new Chart(title, "step", unit, series, run.phases(), range));
    }

    private ChartSeries series(String label, String metric, List<MetricsLine> lines) {
        double[] steps = lines.stream().mapToDouble(MetricsLine::step).toArray();
        double[] values = RunMetrics.values(lines, metric, scale);
        if (metric.startsWith("eval/")) {
            return ChartSeries.spread(
                    label, ChartSeries.Style.MARKED, steps, values, RunMetrics.values(lines, metric + "_se", scale));
        }
        return metric.equals("reward/mean") && lines.get(0).number("reward/std").isPresent()
                ? ChartSeries.spread(
                        label, ChartSeries.Style.LINE, steps, values, RunMetrics.values(lines, "reward/std", scale))
                : ChartSeries.line(label, steps, values);
    }
}
