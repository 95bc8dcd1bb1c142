package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.schema.Quote;

/**
 * Counts, for each {@link RowHint}, the rows of one partition that trigger it, and keeps the first such row as an
 * example.
 */
public final class HintCounts {
    private final Map<RowHint, Count> counts = new EnumMap<>(RowHint.class);

    /**
     * The number of a partition's rows that trigger one hint.
     *
     * @param example the location of the first such row, as returned by {@link RowLocation#kept}
     */
    public record Count(RowHint hint, int partition, long rows, String text, Row example) implements Serializable {
        Warning warning(Function<Row, String> locations) {
            return hint.kind().of("%s; %s, first %s".formatted(text, Quote.rows(rows), locations.apply(example)));
        }

        Count plus(long more) {
            return new Count(hint, partition, rows + more, text, example);
        }
    }

    void add(Map<RowHint, String> hints, Supplier<Row> example) {
        hints.forEach((hint, text) -> counts.compute(
                hint,
                (key, count) -> count == null
                        ? new Count(hint, TaskContext.getPartitionId(), 1, text, example.get())
                        : count.plus(1)));
    }

    Collection<Count> all() {
        return counts.values();
    }

    /** Returns the total of each hint. A partition that was computed twice counts once. */
    static List<Count> totals(List<Count> counts) {
        Map<RowHint, Map<Integer, Count>> byHint = new EnumMap<>(RowHint.class);
        counts.forEach(count ->
                byHint.computeIfAbsent(count.hint(), hint -> new TreeMap<>()).put(count.partition(), count));
        return byHint.values().stream()
                .flatMap(partitions ->
                        partitions.values().stream().reduce((first, next) -> first.plus(next.rows())).stream())
                .toList();
    }
}
