package org.waggle.explore.nap;

import java.io.Serializable;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;

/** Maps the range of the source tasks' values to [0, 1]. It uses nothing of a target task. */
record Scale(double min, double max) implements Serializable {
    static Scale of(double[][] tables) {
        DoubleSummaryStatistics range =
                Stream.of(tables).flatMapToDouble(Arrays::stream).summaryStatistics();
        if (range.getMin() == range.getMax()) {
            throw RunException.input(
                    "Cannot run nap: the function is %s at every candidate of every source task (must vary)",
                    range.getMin());
        }
        return new Scale(range.getMin(), range.getMax());
    }

    double apply(double value) {
        return (value - min) / (max - min);
    }

    double[] apply(double[] values) {
        return Arrays.stream(values).map(this::apply).toArray();
    }
}
