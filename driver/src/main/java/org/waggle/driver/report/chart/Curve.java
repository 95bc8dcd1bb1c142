package org.waggle.driver.report.chart;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Draws one data series within a chart's axes. */
record Curve(Frame frame, ChartSeries series, String colour) {
    /** Maximum number of markers. More would overlap, so a band replaces their error bars. */
    private static final int MARKERS = 60;

    void draw(Svg svg) {
        boolean marked =
                series.x().length == 1 || (series.style() == ChartSeries.Style.MARKED && series.x().length <= MARKERS);
        if (series.hasSpread() && !marked) {
            svg.path("band " + colour, band());
        }
        svg.path("line " + colour, line());
        if (marked) {
            markers(svg);
        }
    }

    private String line() {
        StringBuilder path = new StringBuilder();
        boolean pen = false;
        for (int index = 0; index < series.x().length; index++) {
            if (Double.isFinite(series.y()[index])) {
                path.append(pen ? 'L' : 'M').append(frame.point(series.x()[index], series.y()[index]));
                pen = true;
            } else {
                pen = false;
            }
        }
        return path.toString();
    }

    /** Returns the SVG path of the series' error band, with one closed outline per gap-free segment. */
    private String band() {
        StringBuilder path = new StringBuilder();
        List<Integer> stretch = new ArrayList<>();
        for (int index = 0; index < series.x().length; index++) {
            if (Double.isFinite(series.low()[index]) && Double.isFinite(series.high()[index])) {
                stretch.add(index);
            } else {
                outline(path, stretch);
                stretch.clear();
            }
        }
        outline(path, stretch);
        return path.toString();
    }

    private void outline(StringBuilder path, List<Integer> stretch) {
        if (stretch.size() < 2) {
            return;
        }
        append(path, stretch, series.high(), 'M');
        List<Integer> back = new ArrayList<>(stretch);
        Collections.reverse(back);
        append(path, back, series.low(), 'L');
        path.append('Z');
    }

    private void append(StringBuilder path, List<Integer> indices, double[] ends, char first) {
        char pen = first;
        for (int index : indices) {
            path.append(pen).append(frame.point(series.x()[index], ends[index]));
            pen = 'L';
        }
    }

    private void markers(Svg svg) {
        for (int index = 0; index < series.x().length; index++) {
            if (Double.isFinite(series.y()[index])) {
                double across = frame.acrossOf(series.x()[index]);
                if (series.hasSpread()) {
                    errorBar(svg, across, frame.downOf(series.low()[index]), frame.downOf(series.high()[index]));
                }
                svg.dot("dot " + colour, across, frame.downOf(series.y()[index]));
            }
        }
    }

    private void errorBar(Svg svg, double across, double bottom, double top) {
        svg.line("error " + colour, across, bottom, across, top);
        svg.line("error " + colour, across - 3, bottom, across + 3, bottom);
        svg.line("error " + colour, across - 3, top, across + 3, top);
    }
}
