package org.waggle.driver.table;

import static org.apache.spark.sql.functions.array;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.concat;
import static org.apache.spark.sql.functions.get_json_object;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.when;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.StringType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.table.TableColumns.Resolved;
import org.waggle.driver.table.scorecard.Layout;
import org.waggle.driver.table.scorecard.Scorecard;
import org.waggle.driver.table.scorecard.Scorecard.Unscored;
import org.waggle.driver.table.scorecard.ScoredRow;
import org.waggle.driver.table.scorecard.Tally;

/**
 * Adds up a table of scored rows. The driver receives only sums and a bounded number of values.
 *
 * @param result the column that {@link ComparedRows} wrote
 */
record TableScorecard(Dataset<Row> table, Column result) {
    private static final int MAX_SLICES = 20;
    private static final int MAX_CLASSES = 100;
    private static final int MAX_REASONS = 3;
    private static final int BUCKETS = 8;

    /** A column whose values divide the rows. */
    record Slicing(String name, Column values) {
        /**
         * Finds a column, or a field inside one.
         *
         * @throws RunException if there is none
         */
        static Slicing of(TableColumns table, String name) {
            Resolved found = table.any(name);
            Column values = TableColumns.column(found.field().name());
            if (!found.below().isEmpty() && found.field().dataType() instanceof StringType) {
                values = get_json_object(values, "$" + found.below());
            } else if (!found.below().isEmpty()) {
                for (String field : Splitter.on('.').split(found.below().substring(1))) {
                    values = values.getField(field);
                }
            } else if (JsonColumns.ownType(found.field()) instanceof DoubleType) {
                // A file may write one number as 4.5 and as 4.50.
                values = values.cast("double");
            }
            return new Slicing(found.path(), values.cast("string"));
        }
    }

    private record Counted(@Nullable String value, long rows) {}

    /**
     * Returns the scorecard, whose numbers do not depend on the order or the partitions of the rows.
     *
     * @throws RunException if a reward has failed
     */
    Scorecard of(List<String> models, Judging judging, List<Slicing> slicings) {
        for (Row failure : present(ComparedRows.FAILURE)
                .select(result.getField(ComparedRows.FAILURE))
                .takeAsList(1)) {
            throw new RunException(FailureKind.INPUT, failure.getString(0));
        }
        Dataset<Row> scored = present(ComparedRows.SCORED);
        List<String> slices = new ArrayList<>();
        Column[] names = slicings.stream()
                .map(slicing -> sliced(scored, slicing, slices))
                .toArray(Column[]::new);
        Layout layout =
                new Layout(models, judging.correctness(), judging.shownRewards(), classes(scored), List.copyOf(slices));
        // Rounding follows the order of additions, so the rows' contents alone decide that.
        JavaRDD<Tally> buckets = scored.select(
                        result.getField(ComparedRows.SCORED).as("row"),
                        array(names).cast("array<string>").as("slices"))
                .repartition(BUCKETS, col("row"), col("slices"))
                .sortWithinPartitions("row", "slices")
                .javaRDD()
                .mapPartitions(rows -> {
                    Tally tally = new Tally(layout);
                    rows.forEachRemaining(row -> tally.add(ScoredRow.parse(row.getString(0)), row.getList(1)));
                    return List.of(tally).iterator();
                });
        Tally all = new Tally(layout);
        Transfers.collect(buckets).forEach(all::addAll);
        return all.scorecard(unscored());
    }

    private Dataset<Row> present(String field) {
        return table.where(result.getField(field).isNotNull());
    }

    /** Returns the name of each row's slice, and adds all those names to a list. Rare values share a slice. */
    private static Column sliced(Dataset<Row> scored, Slicing slicing, List<String> names) {
        List<Counted> found = mostFrequent(scored, slicing.values(), MAX_SLICES + 2);
        List<String> values = found.stream()
                .flatMap(counted -> Stream.ofNullable(counted.value()))
                .toList();
        List<String> own = values.stream().limit(MAX_SLICES).toList();
        String others = slicing.name() + " " + Scorecard.OTHER;
        String nulls = slicing.name() + " is null";
        own.forEach(value -> names.add(slicing.name() + "=" + value));
        if (values.size() > own.size()) {
            names.add(others);
        }
        if (!scored.where(slicing.values().isNull()).isEmpty()) {
            names.add(nulls);
        }
        return when(slicing.values().isNull(), nulls)
                .when(slicing.values().isin(own.toArray()), concat(lit(slicing.name() + "="), slicing.values()))
                .otherwise(others);
    }

    /** Labels are classes if there are few, and they repeat. */
    private List<String> classes(Dataset<Row> scored) {
        List<Counted> labels =
                mostFrequent(scored, get_json_object(result.getField(ComparedRows.SCORED), "$.label"), MAX_CLASSES + 1);
        long rows = labels.stream().mapToLong(Counted::rows).sum();
        return labels.size() > MAX_CLASSES || labels.size() * 2L > rows
                ? List.of()
                : labels.stream()
                        .flatMap(counted -> Stream.ofNullable(counted.value()))
                        .toList();
    }

    private List<Unscored> unscored() {
        Dataset<Row> rows = present(ComparedRows.UNSCORED);
        List<Unscored> reasons = new ArrayList<>();
        mostFrequent(rows, result.getField(ComparedRows.UNSCORED), MAX_REASONS)
                .forEach(counted -> reasons.add(new Unscored(String.valueOf(counted.value()), counted.rows())));
        long others = reasons.size() < MAX_REASONS
                ? 0
                : rows.count() - reasons.stream().mapToLong(Unscored::rows).sum();
        if (others > 0) {
            reasons.add(new Unscored("other reasons", others));
        }
        return reasons;
    }

    private static List<Counted> mostFrequent(Dataset<Row> rows, Column texts, int count) {
        return rows
                .select(texts.as("value"))
                .groupBy("value")
                .count()
                .orderBy(col("count").desc(), col("value"))
                .takeAsList(count)
                .stream()
                .map(row -> new Counted(row.getString(0), row.getLong(1)))
                .toList();
    }
}
