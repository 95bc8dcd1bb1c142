package org.waggle.driver.dataset.unread;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.data.Split;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.executor.prompt.task.HeldOut;

/** Stops at a column that may mark test rows, if the rule for held-out rows does not know its name or its values. */
record SplitMarks(HeldOut rule) {
    /** These may also be about a developer, an employee in training, or a test that was passed. */
    private static final Pattern DOUBTFUL_FLAG =
            Pattern.compile("(?i)(is|in)[-_ ]?(training|dev)|(train|test)(ing)?|val(idation)?|eval(uation)?");

    Optional<Warning> stop(List<ColumnContent> columns) {
        String remedy = rule instanceof HeldOut.Marked
                ? "to hold some out, mark them as test in a column named split; to train on all, use "
                        + Term.SET.of("task.held-out=" + Split.HELD_OUT_SHARE)
                : "select the training rows; to train on all, remove the column or set task.columns";
        return columns.stream()
                .filter(column -> !rule.splitsByHash() && column.varies() && marksSplits(column))
                .findFirst()
                .map(column ->
                        WarningKind.AMBIGUOUS_COLUMN.of("column %s seems to mark splits, %s would be trained on (%s)"
                                .formatted(column.shown(), trained(column), remedy)));
    }

    private String trained(ColumnContent column) {
        return isRead(column) && column.count(Trait.HELD_OUT) > 0
                ? "but not all its values name one, so the rows marked as " + String.join(" or ", column.unplaced())
                : "with values such as %s, but all its rows".formatted(column.sample());
    }

    private boolean isRead(ColumnContent column) {
        return rule.readsColumn(ColumnPath.root(column.path()));
    }

    private boolean marksSplits(ColumnContent column) {
        String name = ColumnPath.leaf(column.path());
        long training = column.count(Trait.TRAIN);
        long heldOut = column.count(Trait.HELD_OUT);
        int unknown = column.unplaced().size();
        boolean hasBothSides = training > 0 && heldOut > 0 && column.count(Trait.SPLIT) > 0;
        if (isRead(column)) {
            // If no row is marked for training, the only other name beside the held-out rows must mean that.
            boolean isRestTrained = training == 0 && heldOut > 0 && unknown == 1;
            return unknown > 0 && (HeldOut.Marked.namesSplits(column.path()) ? !isRestTrained : hasBothSides);
        }
        // Without training rows, dev and test are more likely environments.
        if (column.isAlways(Trait.SPLIT)) {
            return training > 0 || column.marksSome() || new HeldOut.Marked().readsColumn(name);
        }
        return column.isAlways(Trait.BINARY)
                ? HeldOut.Marked.flaggedSplit(name).isPresent()
                        || DOUBTFUL_FLAG.matcher(name).matches()
                : (unknown == 0 && training > 0 && heldOut > 0)
                        || (unknown == 1 && hasBothSides && column.isUsual(Trait.TRAIN));
    }
}
