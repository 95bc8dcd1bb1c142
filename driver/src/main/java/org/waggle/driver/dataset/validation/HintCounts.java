package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.reader.RowLocation;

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
        Count plus(long more) {
            return new Count(hint, partition, rows + more, text, example);
        }
    }

    void add(Map<RowHint, String> hints, Supplier<Row> example) {
        hints.forEach((hint, text) -> counts.compute(
                hint,
                (key, count) -> count == null
                        ? new Count(hint, TaskContext.getPartitionId(), 1, text, withSchema(example.get()))
                        : count.plus(1)));
    }

    /**
     * Attaches the schema to a row location. Rows normally get their field names from a shuffle, but this row is never
     * shuffled.
     */
    private static Row withSchema(Row kept) {
        return new GenericRowWithSchema(
                IntStream.range(0, kept.size()).mapToObj(kept::get).toArray(), RowLocation.KEPT);
    }

    Collection<Count> all() {
        return counts.values();
    }

    /** Returns one warning for each hint. A partition that was computed twice counts once. */
    static List<Warning> warnings(List<Count> counts, RowLocation locations) {
        Map<RowHint, Map<Integer, Count>> byHint = new EnumMap<>(RowHint.class);
        counts.forEach(count ->
                byHint.computeIfAbsent(count.hint(), hint -> new TreeMap<>()).put(count.partition(), count));
        return byHint.values().stream()
                .flatMap(partitions ->
                        partitions.values().stream().reduce((first, next) -> first.plus(next.rows())).stream())
                .map(count -> count.hint()
                        .kind()
                        .of("%s; %,d %s, first %s"
                                .formatted(
                                        count.text(),
                                        count.rows(),
                                        count.rows() == 1 ? "row" : "rows",
                                        locations.ofKept(count.example()))))
                .toList();
    }
}
