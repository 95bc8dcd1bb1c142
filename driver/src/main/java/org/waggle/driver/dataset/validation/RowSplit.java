package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Optional;
import java.util.Set;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.executor.prompt.task.HeldOut;

/**
 * Tells which rows of the training data are not trained on.
 *
 * @param cutoff the share of prompts, by their hash, below which a row without a mark is held out
 * @param marks what becomes of the rows that a column marks as validation or test rows
 */
public record RowSplit(double cutoff, Marks marks) implements Serializable {
    /** Which marks occur is known only after a pass over the data, so the first pass counts them. */
    public enum Marks {
        /** The rows are like any others. */
        IGNORED,
        /** The rows are left out, and counted by their mark. */
        COUNTED,
        /** Validation rows are held out. Test rows are left out, so that they do not choose the best checkpoint. */
        VALIDATION,
        /** Test rows are held out. */
        TEST
    }

    /** Returns the same rule with another cutoff. */
    public RowSplit at(double other) {
        return new RowSplit(other, marks);
    }

    /** Returns the rule for a second pass, if the first found marks. A mark that all rows have tells none apart. */
    public Optional<RowSplit> after(Set<RowStatus> found) {
        boolean hasValidation = found.contains(RowStatus.VALIDATION);
        if (marks != Marks.COUNTED || !(hasValidation || found.contains(RowStatus.TEST))) {
            return Optional.empty();
        }
        return Optional.of(
                found.size() == 1
                        ? new RowSplit(cutoff, Marks.IGNORED)
                        : new RowSplit(0, hasValidation ? Marks.VALIDATION : Marks.TEST));
    }

    /** Returns the status that a row's mark gives it; empty for a row that may be trained on. */
    Optional<RowStatus> marked(JsonNode row, HeldOut rule) {
        if (marks == Marks.IGNORED) {
            return Optional.empty();
        }
        return row.properties().stream()
                .filter(column -> rule.readsColumn(column.getKey()))
                .map(column -> new SplitName(column.getValue().asText()))
                .filter(SplitName::isHeldOut)
                .flatMap(split -> split.kind().stream())
                .findFirst()
                .map(kind -> kind == SplitName.Kind.TEST
                        ? statusOf(Marks.TEST, RowStatus.TEST)
                        : statusOf(Marks.VALIDATION, RowStatus.VALIDATION));
    }

    private RowStatus statusOf(Marks mark, RowStatus leftOut) {
        return marks == mark ? RowStatus.HELD_OUT : leftOut;
    }
}
