package org.waggle.driver.report.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.driver.report.chart.Chart;
import org.waggle.driver.report.chart.ChartPainter;
import org.waggle.driver.report.chart.ChartSeries;
import org.waggle.driver.report.chart.Markup;
import org.waggle.driver.report.chart.Page;

/** Shows a comparison as a Markdown table, as JSON and as a self-contained HTML page. */
public record ComparisonReport(Comparison comparison) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LEGEND =
            "Mean ± standard error over seeds; differences are paired by seed. Other numbers are"
                    + " means over the last ten steps that have them. Minutes include evaluations and"
                    + " checkpoints, but not startup.";
    private static final String UNEQUAL =
            " The runs used different numbers of samples, so their budgets are not equal.";
    private static final String LATE = " The before column was measured after training on samples had begun.";

    /** The table of arms with a sentence on how to read it. */
    public String markdown() {
        return "%s: %s. %s\n\n%s".formatted(comparison.name(), comparison.metric(), note(), table().markdown());
    }

    /** Returns all results as JSON. Undefined values, such as the standard error of a single seed, are null. */
    public String json() {
        ObjectNode root = JSON.createObjectNode().put("name", comparison.name()).put("metric", comparison.metric());
        ArrayNode arms = root.putArray("arms");
        comparison.arms().forEach(arm -> arms.add(json(arm)));
        return root.toPrettyString() + "\n";
    }

    /** Returns an HTML page with the summary table, learning curves, individual runs and the arms file's text. */
    public String html(String armsText) {
        String body = "<h1>%s</h1>\n<p>%s. %s</p>\n"
                        .formatted(
                                Markup.escape(comparison.name()),
                                Markup.escape("Compared by " + comparison.metric()),
                                Markup.escape(note()))
                + html(table())
                + "<h2>Learning curves</h2>\n"
                + ChartPainter.lines(curves())
                + "<h2>Single runs</h2>\n"
                + html(ComparisonTable.ofRuns(comparison))
                + Page.collapsed("Arms file", RecipeSecrets.redact("the arms file", armsText));
        return Page.of(comparison.name() + " · Waggle", body);
    }

    private ComparisonTable table() {
        return ComparisonTable.ofArms(comparison);
    }

    private String note() {
        boolean isLate = comparison.arms().stream()
                .flatMap(arm -> arm.results().stream())
                .anyMatch(run ->
                        ComparisonTable.hasBefore(run) && run.curve().get(0).samples() > 0);
        return LEGEND + (comparison.samplesAreEqual() ? "" : UNEQUAL) + (isLate ? LATE : "");
    }

    private Chart curves() {
        List<ChartSeries> series =
                comparison.arms().stream().map(ComparisonReport::curve).toList();
        return new Chart(
                comparison.metric(),
                "samples generated for training",
                "mean (band: ± 1 s.e.)",
                series,
                List.of(),
                Chart.Range.VALUES);
    }

    private static ChartSeries curve(ArmSummary arm) {
        List<ArmSummary.CurvePoint> points = arm.curve();
        return ChartSeries.spread(
                arm.arm(),
                ChartSeries.Style.LINE,
                points.stream().mapToDouble(ArmSummary.CurvePoint::samples).toArray(),
                points.stream().mapToDouble(point -> point.mean().value()).toArray(),
                points.stream()
                        .mapToDouble(point -> point.mean().standardError())
                        .toArray());
    }

    private static String html(ComparisonTable table) {
        return "<div class=\"scroll\"><table>\n<thead>"
                + row("th", table.head())
                + "</thead>\n<tbody>\n"
                + table.rows().stream().map(row -> row("td", row)).collect(Collectors.joining())
                + "</tbody>\n</table></div>\n";
    }

    private static String row(String element, List<String> cells) {
        return IntStream.range(0, cells.size())
                .mapToObj(index -> "<%1$s%2$s>%3$s</%1$s>"
                        .formatted(element, index == 0 ? "" : " class=\"number\"", Markup.escape(cells.get(index))))
                .collect(Collectors.joining("", "<tr>", "</tr>\n"));
    }

    private ObjectNode json(ArmSummary arm) {
        ObjectNode node = JSON.createObjectNode().put("arm", arm.arm());
        node.set("before", json(arm.before()));
        node.set("after", json(arm.after()));
        node.set("samples", json(arm.samples()));
        node.set("minutes", json(arm.minutes()));
        arm.difference().ifPresent(mean -> node.set("difference", json(mean)));
        ObjectNode columns = node.putObject("columns");
        for (int index = 0; index < comparison.columns().size(); index++) {
            Mean mean = arm.column(index);
            columns.set(comparison.columns().get(index), Double.isNaN(mean.value()) ? null : json(mean));
        }
        ArrayNode runs = node.putArray("runs");
        arm.results()
                .forEach(run -> runs.addObject()
                        .put("seed", run.seed())
                        .put("before", run.before())
                        .put("after", run.after())
                        .put("samples", run.samples())
                        .put("minutes", run.minutes()));
        ArrayNode curve = node.putArray("curve");
        arm.curve().forEach(point -> curve.add(json(point.mean()).put("samples", point.samples())));
        return node;
    }

    private static ObjectNode json(Mean mean) {
        ObjectNode node = JSON.createObjectNode().put("mean", mean.value());
        if (Double.isNaN(mean.standardError())) {
            return node.putNull("standard-error").put("count", mean.count());
        }
        return node.put("standard-error", mean.standardError()).put("count", mean.count());
    }
}
