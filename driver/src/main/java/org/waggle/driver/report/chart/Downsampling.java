package org.waggle.driver.report.chart;

import java.util.Arrays;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Downsamples a long series by averaging neighbouring values. A series without its own spread gets a min-max band, so
 * that peaks stay visible.
 */
final class Downsampling {
    private static final int POINTS = 240;

    private Downsampling() {}

    /** Downsamples a series to {@value #POINTS} points, unless it is short or has markers. */
    static ChartSeries thin(ChartSeries series) {
        if (series.x().length <= POINTS || series.style() == ChartSeries.Style.MARKED) {
            return series;
        }
        double[] x = means(series.x());
        double[] y = means(series.y());
        return series.hasSpread()
                ? new ChartSeries(series.label(), series.style(), x, y, means(series.low()), means(series.high()))
                : new ChartSeries(
                        series.label(),
                        series.style(),
                        x,
                        y,
                        buckets(series.y(), values -> values.min().orElse(Double.NaN)),
                        buckets(series.y(), values -> values.max().orElse(Double.NaN)));
    }

    private static double[] means(double[] values) {
        return buckets(values, bucket -> bucket.average().orElse(Double.NaN));
    }

    private static double[] buckets(double[] values, ToDoubleFunction<DoubleStream> fold) {
        return IntStream.range(0, POINTS)
                .mapToDouble(bucket -> fold.applyAsDouble(
                        Arrays.stream(values, start(bucket, values.length), start(bucket + 1, values.length))
                                .filter(Double::isFinite)))
                .toArray();
    }

    private static int start(int bucket, int length) {
        return (int) ((long) bucket * length / POINTS);
    }
}
