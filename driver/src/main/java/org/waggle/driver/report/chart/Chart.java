package org.waggle.driver.report.chart;

import java.util.List;

/**
 * A chart's data and labels.
 *
 * @param x label of the horizontal axis
 * @param y label of the vertical axis, with its unit
 * @param series its lines, at least one
 * @param marks events such as phase starts, ascending; the horizontal axis covers them too
 * @param range the range of the vertical axis
 */
public record Chart(String title, String x, String y, List<ChartSeries> series, List<Mark> marks, Range range) {
    /** A labelled position on the horizontal axis, such as the start of a phase. */
    public record Mark(double x, String label) {}

    /** The range of the vertical axis. */
    public enum Range {
        /** The range of the values, extended to 0 if that is close. */
        VALUES,
        /** From 0 to 1. */
        SHARE
    }

    public Chart {
        series = List.copyOf(series);
        marks = List.copyOf(marks);
    }
}
