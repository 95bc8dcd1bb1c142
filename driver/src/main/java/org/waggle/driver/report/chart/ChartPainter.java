package org.waggle.driver.report.chart;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.driver.observe.metrics.NumberText;

/** Turns charts into HTML figures with inline SVG. Needs the style sheet of a {@link Page}, nothing else. */
public final class ChartPainter {
    private static final int COLOURS = 6;

    private ChartPainter() {}

    /** Renders a line chart, with bands, error bars and gaps. */
    public static String lines(Chart chart) {
        List<ChartSeries> series =
                chart.series().stream().map(Downsampling::thin).toList();
        return figure(chart, svg(chart, series, series, ""), "line");
    }

    /** Renders a stacked area chart, with the first series at the bottom. All series must share their x values. */
    public static String stacked(Chart chart) {
        List<ChartSeries> parts =
                chart.series().stream().map(Downsampling::thin).toList();
        List<ChartSeries> areas = new ArrayList<>();
        double[] floor = new double[parts.get(0).x().length];
        for (ChartSeries part : parts) {
            double[] ceiling = Arrays.copyOf(floor, floor.length);
            Arrays.setAll(ceiling, index -> ceiling[index] + finite(part.y()[index]));
            areas.add(new ChartSeries(part.label(), ChartSeries.Style.LINE, part.x(), ceiling, floor, ceiling));
            floor = ceiling;
        }
        return figure(chart, svg(chart, areas, parts, "area "), "area");
    }

    /** Draws the curves, with tooltips that show the series {@code values}. */
    private static String svg(Chart chart, List<ChartSeries> curves, List<ChartSeries> values, String stylePrefix) {
        Frame frame = frame(chart, curves);
        Svg svg = new Svg();
        frame.draw(svg, chart);
        for (int index = 0; index < curves.size(); index++) {
            new Curve(frame, curves.get(index), stylePrefix + colour(index)).draw(svg);
        }
        double[] places = xValues(curves);
        frame.tips(svg, places, index -> tip(chart, values, places[index]));
        return svg.close();
    }

    private static Frame frame(Chart chart, List<ChartSeries> series) {
        DoubleStream marks = chart.marks().stream().mapToDouble(Chart.Mark::x);
        DoubleStream places = series.stream().flatMapToDouble(one -> Arrays.stream(one.x()));
        Axis x = Axis.exact(DoubleStream.concat(marks, places), Frame.TICKS);
        Axis y = switch (chart.range()) {
            case SHARE -> new Axis(0, 1, 0.2);
            case VALUES -> Axis.rounded(series.stream().flatMapToDouble(ChartSeries::extent), Frame.TICKS);
        };
        return new Frame(x, y);
    }

    private static double[] xValues(List<ChartSeries> series) {
        return series.stream()
                .flatMapToDouble(one -> Arrays.stream(one.x()))
                .sorted()
                .distinct()
                .toArray();
    }

    private static String tip(Chart chart, List<ChartSeries> series, double x) {
        String values = series.stream()
                .flatMap(one -> IntStream.range(0, one.x().length)
                        .filter(index -> one.x()[index] == x)
                        .mapToObj(index -> "\n" + one.label() + ": " + NumberText.compact(one.y()[index])))
                .collect(Collectors.joining());
        return chart.x() + " " + NumberText.grouped(x) + values;
    }

    private static String figure(Chart chart, String svg, String key) {
        String legend = chart.series().size() < 2 && key.equals("line")
                ? ""
                : IntStream.range(0, chart.series().size())
                        .mapToObj(index -> "<li><svg class=\"key\" viewBox=\"0 0 24 10\" aria-hidden=\"true\">"
                                + "<path class=\"%s %s\" d=\"M1 5H23\"/></svg>%s</li>"
                                        .formatted(
                                                key,
                                                colour(index),
                                                Markup.escape(chart.series()
                                                        .get(index)
                                                        .label())))
                        .collect(Collectors.joining("", "<ul class=\"legend\">", "</ul>"));
        return "<figure>\n<figcaption>%s</figcaption>%s\n%s</figure>\n"
                .formatted(Markup.escape(chart.title()), legend, svg);
    }

    private static String colour(int index) {
        return "c" + (index % COLOURS + 1);
    }

    private static double finite(double value) {
        return DoubleStream.of(value).filter(Double::isFinite).sum();
    }
}
