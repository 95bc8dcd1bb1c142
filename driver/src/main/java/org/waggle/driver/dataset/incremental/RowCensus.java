package org.waggle.driver.dataset.incremental;

import static org.apache.spark.sql.functions.count_if;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.incremental.Watermark.RowCount;

/**
 * Counts the rows that a watermark column hides from every run. Rows have no identity, so late ones can be counted but
 * not selected. The last run's range is counted apart from older rows, whose expiry would cancel out its late ones.
 *
 * @param counts the counts for the next watermark
 * @param misdated the future rows that neither a time zone nor an inexact clock explains
 */
record RowCensus(List<RowCount> counts, Skipped skipped, long misdated) {
    /** The number of totals that precede the counts up to each bound. */
    private static final int TOTALS = 3;

    /**
     * Counts in one pass over the column.
     *
     * @param start the start of the run
     * @param newest the next watermark's value, if there are new rows
     */
    static RowCensus take(
            Dataset<Row> table,
            WatermarkColumn column,
            Instant start,
            Optional<Watermark> watermark,
            Optional<String> newest) {
        List<RowCount> stored = watermark.map(Watermark::counts).orElse(List.of());
        List<String> next = Stream.concat(watermark.map(Watermark::value).stream(), newest.stream())
                .toList();
        List<String> bounds = Stream.concat(stored.stream().map(RowCount::until), next.stream())
                .toList();
        Stream<Column> conditions = Stream.concat(
                Stream.of(column.isAfter(start), column.isAfter(start.plus(DataIncrement.CLOCK_TOLERANCE))),
                bounds.stream().map(column::isUntil));
        Row totals = table.agg(
                        count_if(column.value().isNull()),
                        conditions.map(condition -> count_if(condition)).toArray(Column[]::new))
                .head();
        List<RowCount> now = ranges(bounds.subList(0, stored.size()), totals, TOTALS);
        long late = 0;
        for (int i = 0; i < stored.size(); i++) {
            late += Math.max(0, now.get(i).rows() - stored.get(i).rows());
        }
        return new RowCensus(
                ranges(next, totals, TOTALS + stored.size()),
                new Skipped(late, totals.getLong(0), totals.getLong(1), List.of()),
                totals.getLong(2));
    }

    /** Turns the cumulative counts that start at the field {@code first} into counts between the bounds. */
    private static List<RowCount> ranges(List<String> bounds, Row totals, int first) {
        List<RowCount> counts = new ArrayList<>();
        for (int i = 0; i < bounds.size(); i++) {
            long below = i == 0 ? 0 : totals.getLong(first + i - 1);
            counts.add(new RowCount(bounds.get(i), totals.getLong(first + i) - below));
        }
        return counts;
    }

    /** Returns a warning for each kind of hidden row that the table has. */
    List<Warning> warnings(String column) {
        List<Warning> warnings = new ArrayList<>();
        if (skipped.lateRows() > 0) {
            warnings.add(WarningKind.LATE_ROWS.of(
                    ("Skipped rows that arrived after a run had read past their %s: %,d (set scheduled.new-data to"
                                    + " a column that records when a row was added, in a new series)")
                            .formatted(column, skipped.lateRows())));
        }
        if (skipped.nullRows() > 0) {
            warnings.add(WarningKind.UNDATED_ROWS.of(
                    "Skipped rows whose %s is null: %,d (give them a value, or filter them out in task.sql)"
                            .formatted(column, skipped.nullRows())));
        }
        if (misdated > 0) {
            warnings.add(WarningKind.FUTURE_DATED_DATA.of(
                    "Skipped rows whose %s is more than a day in the future: %,d (correct it, or filter them out in task.sql)"
                            .formatted(column, misdated)));
        }
        return warnings;
    }
}
