package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.sql.Row;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.schema.Quote;

/**
 * Counts, for each {@link RowHint}, the rows of one partition that trigger it, and keeps the first such row as an
 * example.
 */
public final class HintCounts implements Serializable {
    private static final long serialVersionUID = 1;

    private final Map<RowHint, Count> counts = new EnumMap<>(RowHint.class);
    private long inspected;

    /**
     * The number of rows that trigger one hint.
     *
     * @param example the location of the first such row, as returned by {@link RowLocation#kept}
     */
    private record Count(RowHint hint, long rows, String text, Row example) implements Serializable {
        Warning warning(Function<Row, String> locations) {
            return hint.kind().of("%s; %s, first %s".formatted(text, Quote.rows(rows), locations.apply(example)));
        }

        Count plus(long more) {
            return new Count(hint, rows + more, text, example);
        }
    }

    void add(Map<RowHint, String> hints, Supplier<Row> example) {
        inspected++;
        hints.forEach((hint, text) -> counts.compute(
                hint, (key, count) -> count == null ? new Count(hint, 1, text, example.get()) : count.plus(1)));
    }

    /** Adds the counts of later rows. */
    void addAll(HintCounts later) {
        inspected += later.inspected;
        later.counts.forEach((hint, count) -> counts.merge(hint, count, (first, next) -> first.plus(next.rows())));
    }

    boolean isEmpty() {
        return inspected == 0;
    }

    List<Warning> warnings(Function<Row, String> locations) {
        return counts.values().stream()
                .filter(count -> count.hint().isUnusual(count.rows(), inspected))
                .map(count -> count.warning(locations))
                .toList();
    }
}
