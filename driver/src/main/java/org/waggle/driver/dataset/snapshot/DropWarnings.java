package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.driver.dataset.validation.RowStatus;

/** Warns if far more rows are dropped for a routine reason than in published datasets. */
public record DropWarnings(Map<RowStatus, Long> counts) {
    /** Empty or unusable rows are usual up to one for this many training rows. */
    private static final int ROWS_PER_DROP = 20;

    private static final List<RowStatus> UNUSABLE = List.of(RowStatus.TOO_LONG, RowStatus.UNTRAINED, RowStatus.INVALID);

    /** Returns the warnings. */
    public List<Warning> all() {
        List<Warning> warnings = new ArrayList<>();
        // Without any training row, the run fails with these counts.
        if (count(RowStatus.TRAIN) > 0
                && UNUSABLE.stream().mapToLong(this::count).sum() * ROWS_PER_DROP > count(RowStatus.TRAIN)) {
            warnings.add(WarningKind.MANY_UNUSABLE_ROWS.of(
                    "many rows cannot be used: %s, beside %s to train on (correct the rows%s)"
                            .formatted(
                                    unusable(),
                                    Quote.rows(count(RowStatus.TRAIN)),
                                    isLimited() ? ", or raise " + Term.KEY.of("task.max-tokens") : "")));
        }
        if (count(RowStatus.EMPTY_COMPLETION) * ROWS_PER_DROP > count(RowStatus.TRAIN)) {
            warnings.add(WarningKind.MANY_EMPTY_COMPLETIONS.of(
                    "the completion is empty in %s, which are dropped (check its column in task.columns)"
                            .formatted(Quote.rows(count(RowStatus.EMPTY_COMPLETION)))));
        }
        if (count(RowStatus.IN_HELD_OUT) > count(RowStatus.TRAIN)) {
            warnings.add(
                    WarningKind.PROMPTS_ALSO_HELD_OUT.of(("the held-out set has the prompt of %s, which are dropped (if"
                                    + " such rows differ in what the reward reads, keep them with task.preprocessing=trl)")
                            .formatted(Quote.rows(count(RowStatus.IN_HELD_OUT)))));
        }
        return warnings;
    }

    private String unusable() {
        return UNUSABLE.stream()
                .filter(status -> count(status) > 0)
                .map(status -> "%,d %s".formatted(count(status), status.text()))
                .collect(Collectors.joining(", "));
    }

    /** A row usually has nothing to train on because its completion was truncated away. */
    private boolean isLimited() {
        return count(RowStatus.TOO_LONG) + count(RowStatus.UNTRAINED) > 0;
    }

    private long count(RowStatus status) {
        return counts.getOrDefault(status, 0L);
    }
}
