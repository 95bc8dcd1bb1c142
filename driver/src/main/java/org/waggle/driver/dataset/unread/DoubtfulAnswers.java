package org.waggle.driver.dataset.unread;

import java.util.List;
import java.util.Optional;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.RowTask;

/** Stops at a column which says that the answer is not the right one, or not the only one. */
record DoubtfulAnswers(UnreadColumns run, ColumnSurvey survey) {
    Optional<Warning> stop(List<ColumnContent> unread) {
        List<ColumnContent> ofRewards = run.has(RowTask.ANSWER) && !run.isSupervised() ? unread : List.of();
        return otherTruth(run.hasChosenTarget() ? List.of() : unread)
                .or(() -> verdict(ofRewards))
                .or(() -> tolerance(ofRewards))
                .map(WarningKind.AMBIGUOUS_COLUMN::of);
    }

    /** In a log, {@code answer} or {@code response} is what some model said. */
    private Optional<String> otherTruth(List<ColumnContent> unread) {
        String answer = run.imitates() ? run.imitated() : run.column(RowTask.ANSWER);
        return unread.stream()
                .filter(column -> !answer.isEmpty() && !run.settings().hasPreferences() && !column.isNested())
                .filter(column -> rivals(column.name(), ColumnName.of(answer)) && column.count(Trait.MARK) > 0)
                .findFirst()
                .map(column ->
                        "column %s would count as the right answer, although column %s differs from it in %s (to say which is right, set task.columns, now %s)"
                                .formatted(answer, column.shown(), Quote.rows(column.count(Trait.MARK)), run.roles()));
    }

    /**
     * One accepted answer is enough to imitate, but a reward must accept all. Beside a ground truth, {@code answer} is
     * a reply.
     */
    private boolean rivals(ColumnName other, ColumnName answer) {
        boolean isTrusted = answer.isTruth() || answer.isSolution();
        return (other.isTruth() && !isTrusted)
                || (other.isAlternative()
                        && !run.isSupervised()
                        && (!isTrusted || other.words().size() > 1));
    }

    /** A verdict is about the ground truth, unless the table has a reply that it could judge. */
    private Optional<String> verdict(List<ColumnContent> unread) {
        boolean hasReply = run.has(RowTask.COMPLETION)
                || survey.contents().stream()
                        .map(column -> ColumnName.of(column.path()))
                        .anyMatch(name -> !name.isVerdict() && (name.isReply() || name.isSolution()));
        return unread.stream()
                .filter(column ->
                        !hasReply && column.name().isVerdict() && column.name().judgesReply())
                .filter(column -> column.varies() && column.isAlways(Trait.VERDICT))
                .findFirst()
                .map(column ->
                        "every row's answer would be paid for, although column %s may mark some as wrong (select the right rows with SQL; to use all, set task.columns, now %s)"
                                .formatted(column.shown(), run.roles()));
    }

    private Optional<String> tolerance(List<ColumnContent> unread) {
        return unread.stream()
                .filter(column -> column.name().isTolerance())
                .findFirst()
                .map(column ->
                        "no reward reads column %s, so a reply within that tolerance may score 0 (read it in a reward function; or give the reward numeric its tolerance, and set task.columns, now %s)"
                                .formatted(column.shown(), run.roles()));
    }
}
