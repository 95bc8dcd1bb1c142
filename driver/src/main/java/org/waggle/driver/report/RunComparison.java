package org.waggle.driver.report;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.driver.observe.metrics.Accuracy;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.report.chart.Chart;
import org.waggle.driver.report.chart.ChartPainter;
import org.waggle.driver.report.chart.ChartSeries;

/** The curves of some runs in common charts, and the settings in which the runs differ. */
public record RunComparison(List<Run> runs) {
    /** As many as charts have colours. */
    public static final int MAX_RUNS = 6;

    /** The random names of views and uploads, which differ between runs of the same script. */
    private static final Pattern RANDOM =
            Pattern.compile("(?<=waggle_table|waggle_eval|waggle_split)_[0-9a-f]{32}|^.*/\\.waggle-uploads/[^/]+");

    /**
     * One of the runs.
     *
     * @param keys its recipe as {@code RecipeKeys} flattens it, which is without secrets
     */
    public record Run(String id, Map<String, String> keys, List<MetricsLine> lines) {
        private String value(String key) {
            return RANDOM.matcher(keys.getOrDefault(key, "")).replaceAll("");
        }
    }

    boolean has(String id) {
        return runs.stream().anyMatch(run -> run.id().equals(id));
    }

    String html() {
        return runs.isEmpty() ? "" : "<div class=\"charts\">\n%s</div>\n%s".formatted(charts(), settings());
    }

    private String charts() {
        Stream<String> scores = runs.stream()
                .flatMap(run -> run.lines().stream())
                .flatMap(line -> line.heldOutScores().stream())
                .map(Accuracy::metric)
                .distinct()
                .map(metric -> chart("Held-out score (%s)".formatted(Accuracy.evaluatorOf(metric)), metric));
        return chart("Reward", "reward/mean")
                + scores.collect(Collectors.joining())
                + chart("Validation loss", MetricsLine.VALIDATION_LOSS)
                + chart("Loss", "loss")
                + chart("Completion length", "completions/mean_length")
                + chart("Entropy", "entropy")
                + chart("KL to the reference policy", "kl")
                + chart("Gradient norm", "grad_norm");
    }

    /** A run that lacks the metric has an empty series, so that each run has the same colour in all charts. */
    private String chart(String title, String metric) {
        List<ChartSeries> series = runs.stream().map(run -> series(run, metric)).toList();
        return series.stream().allMatch(one -> one.x().length == 0)
                ? ""
                : ChartPainter.lines(new Chart(title, "step", metric, series, List.of(), Chart.Range.VALUES));
    }

    private static ChartSeries series(Run run, String metric) {
        List<MetricsLine> lines = run.lines().stream()
                .filter(line -> line.number(metric).isPresent())
                .toList();
        return ChartSeries.line(
                run.id(), lines.stream().mapToDouble(MetricsLine::step).toArray(), RunMetrics.values(lines, metric, 1));
    }

    private String settings() {
        List<String> differing = runs.stream()
                .flatMap(run -> run.keys().keySet().stream())
                .distinct()
                .filter(key -> !key.equals("name")
                        && runs.stream().map(run -> run.value(key)).distinct().count() > 1)
                .sorted()
                .toList();
        if (differing.isEmpty()) {
            return runs.size() > 1 ? "<p>These runs have the same settings.</p>\n" : "";
        }
        HtmlTable<String> table = new HtmlTable<>();
        table.text("Setting", key -> key);
        runs.forEach(run -> table.text(run.id(), run::value));
        return "<h2>Settings that differ</h2>\n" + table.html("settings", differing);
    }
}
