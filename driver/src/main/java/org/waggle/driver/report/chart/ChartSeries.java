package org.waggle.driver.report.chart;

import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * One line of a chart.
 *
 * @param label its name in the legend
 * @param x ascending positions, [points]
 * @param y values, [points]; a non-finite value leaves a gap
 * @param low lower ends of the band or of the error bars, [points], or [0] for none
 * @param high upper ends, as long as {@code low}
 */
public record ChartSeries(String label, Style style, double[] x, double[] y, double[] low, double[] high) {
    /** How a series is drawn. */
    public enum Style {
        /** A line, with its error range drawn as a band. */
        LINE,
        /** A line with a marker at each value, and its error range drawn as error bars. */
        MARKED
    }

    private static final double[] NONE = {};

    public ChartSeries {
        if (x.length != y.length || low.length != high.length || (low.length != 0 && low.length != x.length)) {
            throw new IllegalArgumentException("Invalid series %s: %d x, %d y, %d low, %d high (lengths must agree)"
                    .formatted(label, x.length, y.length, low.length, high.length));
        }
    }

    /** Returns a line series without a band or error bars. */
    public static ChartSeries line(String label, double[] x, double[] y) {
        return new ChartSeries(label, Style.LINE, x, y, NONE, NONE);
    }

    /** Returns a series with a band or error bars that span {@code y} ± {@code error}. */
    public static ChartSeries spread(String label, Style style, double[] x, double[] y, double[] error) {
        return new ChartSeries(label, style, x, y, sum(y, error, -1), sum(y, error, 1));
    }

    boolean hasSpread() {
        return low.length > 0;
    }

    /** All finite values that must fit on the y axis. */
    DoubleStream extent() {
        return Stream.of(y, low, high).flatMapToDouble(Arrays::stream).filter(Double::isFinite);
    }

    private static double[] sum(double[] y, double[] error, int sign) {
        double[] sum = Arrays.copyOf(y, y.length);
        Arrays.setAll(sum, index -> y[index] + sign * error[index]);
        return sum;
    }
}
