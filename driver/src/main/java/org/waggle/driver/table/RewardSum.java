package org.waggle.driver.table;

import com.google.common.collect.Iterators;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Row;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.schema.BadRow;

/**
 * The rewards of some rows.
 *
 * @param total their exact sum, which is the same in any order
 * @param failure the marked message for a row that cannot be scored; empty if there is none
 */
record RewardSum(BigDecimal total, long rows, String failure) implements Serializable {
    static final RewardSum NONE = new RewardSum(BigDecimal.ZERO, 0, "");

    /**
     * Adds up the rewards of a partition, or returns its first failure that the user can fix.
     *
     * @param rows each has the struct that the scorer reads, the completion, its reason, the index of its sample and
     *     its episode
     * @param output names the column of completions
     */
    static RewardSum of(Iterator<Row> rows, RowRewards scorer, RowRewards.Writer writer, String output) {
        RewardSum sum = NONE;
        try {
            for (Iterator<List<Row>> batches = Iterators.partition(rows, RowRewards.BATCH); batches.hasNext(); ) {
                List<RowRewards.Reply> replies = batches.next().stream()
                        .filter(row -> !scorer.isUnmatched(row.getStruct(0)))
                        .map(row -> reply(row, scorer, output))
                        .toList();
                sum = scorer.scored(replies, writer).stream().map(RewardSum::of).reduce(sum, RewardSum::plus);
            }
            return sum;
        } catch (RunException e) {
            return new RewardSum(BigDecimal.ZERO, 0, RowRewards.fixable(e));
        }
    }

    private static RowRewards.Reply reply(Row row, RowRewards scorer, String output) {
        Row values = row.getStruct(0);
        try {
            if (row.isNullAt(1)) {
                throw new BadRow("column '%s' is null%s", output, row.isNullAt(2) ? "" : ": " + row.getString(2));
            }
            return new RowRewards.Reply(
                    scorer.problem(values), row.getString(1), row.getString(2), row.getString(3), row.getString(4));
        } catch (BadRow e) {
            throw unscored(
                    scorer.decoder().tryDecode(values).map(Object::toString).orElseGet(values::toString), e.marked());
        }
    }

    private static RewardSum of(ScoredGroup scored) {
        if (!Double.isFinite(scored.rewards()[0])) {
            Map<String, String> extra = scored.group().completions().get(0).extra();
            throw unscored(
                    "with the prompt '%s'".formatted(scored.group().problem().prompt()),
                    extra.getOrDefault(ScoredGroup.FAILURE, "its reward is not finite"));
        }
        return new RewardSum(new BigDecimal(scored.rewards()[0]), 1, "");
    }

    private static RunException unscored(String row, String reason) {
        return new RunException(
                FailureKind.INPUT,
                "Cannot evaluate the row %s: %s (correct such rows, or filter them out)"
                        .formatted(RowRewards.excerpt(row), reason));
    }

    RewardSum plus(RewardSum later) {
        return new RewardSum(total.add(later.total), rows + later.rows, failure.isEmpty() ? later.failure : failure);
    }

    /**
     * Returns the mean reward of all rows.
     *
     * @throws RunException for the first failure, or if there are no rows
     */
    static double mean(List<RewardSum> parts) {
        RewardSum all = parts.stream().reduce(NONE, RewardSum::plus);
        if (!all.failure.isEmpty()) {
            throw new RunException(FailureKind.INPUT, all.failure);
        }
        if (all.rows == 0) {
            throw RunException.input(
                    "Cannot evaluate the table: it has no rows (check its filters; in tuning, use more data, a lower"
                            + " trainRatio or fewer folds)");
        }
        return all.total
                .divide(BigDecimal.valueOf(all.rows), MathContext.DECIMAL128)
                .doubleValue();
    }
}
