package org.waggle.driver.dataset.unread;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.executor.prompt.task.RowTask;

/** Stops a supervised phase at marks of rows that should count less than others, or not at all. */
record UnequalRows(UnreadColumns run, ColumnSurvey survey) {
    Optional<Warning> badReplies(List<ColumnContent> missed) {
        return missed.stream()
                .filter(this::mayMarkBadReplies)
                .findFirst()
                .map(column -> imitated("column " + column.shown(), column, "select the good rows with SQL"));
    }

    Optional<Warning> badMessages(Stream<ColumnContent> keys) {
        return keys.filter(this::mayMarkBadReplies)
                .findFirst()
                .map(key -> imitated(
                        "key %s of the assistant's messages".formatted(key.shown()),
                        key,
                        "select the good rows with SQL, or give the bad turns weight: 0"));
    }

    /** A flag or a number does not say what it is about, so its name must. */
    private boolean mayMarkBadReplies(ColumnContent column) {
        ColumnName name = column.name();
        boolean rejects = column.count(Trait.REJECTION) > 0;
        boolean isRating = name.isRating() && !name.isMetadata() && !column.isUsual(Trait.PHRASE);
        // Beside replies that are classes, a label numbers them.
        boolean isGrade = name.words().equals(List.of(RowTask.LABEL))
                && column.isAlways(Trait.GRADE)
                && !survey.sample().repliesRecur();
        boolean judges = name.judgesReply()
                ? rejects || isGrade || (isRating && !column.marksSome()) || column.isAlways(Trait.BINARY)
                : rejects && column.isAlways(Trait.VERDICT);
        return judges
                && column.varies()
                && run.imitatesEveryCompletion()
                && !run.imitatesDocuments()
                && (name.isVerdict() || !imitatesChosenLabels());
    }

    /** Beside a class or a typed value, a rating or a status is about the text, as a review's stars are. */
    private boolean imitatesChosenLabels() {
        ColumnName target = ColumnName.of(ColumnPath.leaf(run.imitated()));
        boolean isTyped = !run.settings().labelType().matches("(?i)(string)?");
        return run.hasChosenTarget()
                && (isTyped
                        || target.isClass()
                        || (!target.isReply() && survey.sample().repliesRecur()));
    }

    private Warning imitated(String marks, ColumnContent column, String remedy) {
        return WarningKind.AMBIGUOUS_COLUMN.of(
                "SFT would imitate every row, although %s may mark some as bad, with values such as %s (%s; to train on all, set task.columns, now %s)"
                        .formatted(marks, column.sample(), remedy, run.roles()));
    }

    /** An aggregated table has one row for many, so training on each once would change the shares of its labels. */
    Optional<Warning> weights(List<ColumnContent> unread) {
        return unread.stream()
                .filter(column -> run.isSupervised() && column.varies() && column.isUsual(Trait.WEIGHT))
                // As in Spark ML, a bare weight beside a named input is an attribute, such as that of a parcel.
                .filter(column -> run.settings().hasDetectedPrompts()
                        || !column.name().words().equals(List.of("weight")))
                .findFirst()
                .map(column -> WarningKind.AMBIGUOUS_COLUMN.of(
                        "all rows would count equally, although column %s seems to say how much each counts, with values such as %s (repeat the rows with SQL, and drop the column; to count them equally, set task.columns, now %s)"
                                .formatted(column.shown(), column.sample(), run.roles())));
    }
}
