package org.waggle.executor.score.evaluator;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Evaluator;

/**
 * Reports another evaluator's metrics both overall and per value of a dataset column. For example, {@code bf/pass@1} is
 * pass@1 over the problems whose column value is {@code bf}.
 */
@Doc("Reports another evaluator's metrics overall and per value of a column, such as bf/pass@1.")
public record ByColumn(
        @Doc("Column to group by, such as kind in the reasoning-gym task.")
        String column,

        @Doc("Column values to report. Other rows count only in the overall metrics.")
        List<String> values,

        @Default("pass-at-k") @Doc("Evaluator to apply.") Evaluator evaluator)
        implements EvaluatorWrapper {
    /** Checks that a column and at least one value are given, and that no value is blank or contains a slash. */
    public ByColumn {
        Check.that(!column.isBlank(), "column", "''", "must name a dataset column");
        Check.that(!values.isEmpty(), "values", "[]", "must have at least one value");
        Check.that(
                values.stream().noneMatch(value -> value.isBlank() || value.contains("/")),
                "values",
                values,
                "must not be blank or contain /");
        values = List.copyOf(values);
    }

    private static String name(String value, String metric) {
        return value + "/" + metric;
    }

    @Override
    public SortedSet<String> metrics() {
        SortedSet<String> metrics = MetricOrder.startingWith(evaluator.metrics().first());
        metrics.addAll(evaluator.metrics());
        values.forEach(value -> evaluator.metrics().forEach(metric -> metrics.add(name(value, metric))));
        return metrics;
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        SortedMap<String, Double> measured = new TreeMap<>(evaluator.measure(group));
        String value = group.group().problem().extra().getOrDefault(column, "");
        if (values.contains(value)) {
            evaluator.measure(group).forEach((metric, number) -> measured.put(name(value, metric), number));
        }
        return measured;
    }

    @Override
    public boolean usesInitialModel() {
        return evaluator.usesInitialModel();
    }

    @Override
    public boolean usesGeometricMean(String metric) {
        String[] parts = metric.split("/", 2);
        return evaluator.usesGeometricMean(parts.length == 2 && values.contains(parts[0]) ? parts[1] : metric);
    }
}
