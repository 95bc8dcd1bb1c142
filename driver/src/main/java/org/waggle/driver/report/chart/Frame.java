package org.waggle.driver.report.chart;

import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.waggle.driver.observe.metrics.NumberText;

/**
 * Draws a chart's axes, grid, labels and marks, and maps values to coordinates. Sizes are in SVG units, chosen so that
 * text stays legible on a phone.
 */
record Frame(Axis x, Axis y) {
    static final int TICKS = 5;
    private static final int WIDTH = 440;
    private static final int HEIGHT = 250;
    private static final int LEFT = 74;
    private static final int RIGHT = 12;
    private static final int TOP = 22;
    private static final int BOTTOM = 42;
    private static final double LETTER = 6.2;

    double acrossOf(double value) {
        return LEFT + x.share(value) * (WIDTH - LEFT - RIGHT);
    }

    double downOf(double value) {
        return HEIGHT - BOTTOM - y.share(Math.max(y.low(), Math.min(y.high(), value))) * (HEIGHT - TOP - BOTTOM);
    }

    /** Formats a data point as SVG path coordinates. */
    String point(double valueX, double valueY) {
        return String.format(Locale.ROOT, "%.1f %.1f", acrossOf(valueX), downOf(valueY));
    }

    void draw(Svg svg, Chart chart) {
        svg.open(WIDTH, HEIGHT, chart.title() + " against " + chart.x());
        for (double tick : y.ticks()) {
            svg.line("grid", LEFT, downOf(tick), WIDTH - RIGHT, downOf(tick));
            svg.words("tick end", LEFT - 6, downOf(tick) + 4, NumberText.compact(tick, 4));
        }
        for (double tick : x.ticks()) {
            svg.line("grid", acrossOf(tick), HEIGHT - BOTTOM, acrossOf(tick), HEIGHT - BOTTOM + 4);
            svg.words("tick middle", acrossOf(tick), HEIGHT - BOTTOM + 17, NumberText.compact(tick, 4));
        }
        svg.line("axis", LEFT, HEIGHT - BOTTOM, WIDTH - RIGHT, HEIGHT - BOTTOM);
        svg.words("name", (LEFT + WIDTH - RIGHT) / 2.0, HEIGHT - 6, chart.x());
        svg.upwards(13, (TOP + HEIGHT - BOTTOM) / 2.0, chart.y());
        marks(svg, chart.marks());
    }

    /**
     * Draws a labelled vertical line for each event, such as a phase's start. Omits a label that would overlap the next
     * line.
     */
    private void marks(Svg svg, List<Chart.Mark> marks) {
        for (int index = 0; index < marks.size(); index++) {
            Chart.Mark mark = marks.get(index);
            double from = acrossOf(Math.max(mark.x(), x.low()));
            double to = index + 1 < marks.size() ? acrossOf(marks.get(index + 1).x()) : WIDTH - RIGHT;
            if (mark.x() > x.low()) {
                svg.line("mark", from, TOP - 14, from, HEIGHT - BOTTOM);
            }
            if (mark.label().length() * LETTER + 4 <= to - from) {
                svg.words("phase", from + 4, TOP - 6, mark.label());
            }
        }
    }

    /** Draws a tooltip area around each x value. */
    void tips(Svg svg, double[] places, IntFunction<String> words) {
        for (int index = 0; index < places.length; index++) {
            double from = index == 0 ? LEFT : acrossOf((places[index - 1] + places[index]) / 2);
            double to = index + 1 == places.length ? WIDTH - RIGHT : acrossOf((places[index] + places[index + 1]) / 2);
            svg.tip(from, TOP, to - from, HEIGHT - TOP - BOTTOM, words.apply(index));
        }
    }
}
