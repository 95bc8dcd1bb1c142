package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.spark.util.LongAccumulator;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Tells which rows of the training data are not trained on.
 *
 * @param cutoff the share of prompts, by their hash, below which a row without a mark is held out
 * @param marks what becomes of the rows that a column marks as validation or test rows
 * @param grouped counts the rows that are split by the opening of their conversation or by their images; null to split
 *     each row by its whole prompt
 * @param replies the number of replies in such an opening
 * @param seen the rows that a model has learned, which are never held out; null for none
 * @param byQuestion whether a prompt is hashed as its {@link Questions question}, so that other datasets split alike
 */
public record RowSplit(
        double cutoff,
        Marks marks,
        @Nullable LongAccumulator grouped,
        int replies,
        @Nullable QuestionSet seen,
        boolean byQuestion)
        implements Serializable {
    private static final Pattern YES = Pattern.compile("(?i)\\s*(t(rue)?|y(es)?|1(\\.0+)?)\\s*");
    private static final Pattern NO = Pattern.compile("(?i)\\s*(f(alse)?|no?|0(\\.0+)?)\\s*");

    /** Creates a rule that splits each row by its whole prompt. */
    public RowSplit(double cutoff, Marks marks) {
        this(cutoff, marks, null, 0, null, false);
    }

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
        return new RowSplit(other, marks, grouped, replies, seen, byQuestion);
    }

    /** Returns the same rule, which holds out none of these rows. */
    public RowSplit without(QuestionSet learned) {
        return new RowSplit(cutoff, marks, grouped, replies, learned, byQuestion);
    }

    /** Returns the same rule for the {@link Questions} of the prompts. */
    public RowSplit ofQuestions() {
        return new RowSplit(cutoff, marks, grouped, replies, seen, true);
    }

    /**
     * Returns the number that is compared with the cutoff. A later turn gets that of its conversation's opening, since
     * a log with a row for each turn repeats the earlier replies. In the first pass, a row with images gets theirs. A
     * row that is {@link #seen} gets at least 1.
     *
     * @param question the row's fingerprint, which decides alone if it does not come from the prompt
     */
    public double share(RowTask settings, Problem problem, Fingerprint question) {
        if (isSeen(problem)) {
            return 1 + question.share();
        }
        if (grouped == null) {
            return shareOf(problem, problem, question);
        }
        String images = problem.extra().getOrDefault(ReservedExtra.IMAGES, "");
        if (replies == 0 && !images.isEmpty()) {
            grouped.add(1);
            return Fingerprint.of(images).share();
        }
        Optional<Problem> opening =
                RowMessages.opening(problem, settings, replies).filter(any -> Questions.identify(problem, question));
        if (opening.isPresent()) {
            grouped.add(1);
        }
        return shareOf(opening.orElse(problem), problem, question);
    }

    private double shareOf(Problem part, Problem whole, Fingerprint question) {
        if (!Questions.identify(whole, question)) {
            return question.share();
        }
        return (byQuestion ? Questions.of(part) : ValidatedRows.question(part)).share();
    }

    /** Returns whether a row without a mark is held out. */
    boolean holdsOut(RowTask settings, Problem problem, Fingerprint question) {
        return share(settings, problem, question) < cutoff;
    }

    boolean isSeen(Problem problem) {
        return seen != null && seen.contains(problem);
    }

    /** Returns, on the driver, whether any row has been split by the opening of its conversation or by its images. */
    public boolean hasGroups() {
        return grouped != null && !grouped.isZero();
    }

    /** Returns the rule for a second pass, if the first found marks. A mark that all rows have tells none apart. */
    public Optional<RowSplit> after(Set<RowStatus> found) {
        boolean hasValidation = found.contains(RowStatus.VALIDATION);
        if (marks != Marks.COUNTED || !(hasValidation || found.contains(RowStatus.TEST))) {
            return Optional.empty();
        }
        return Optional.of(
                found.size() == 1
                        ? new RowSplit(cutoff, Marks.IGNORED, grouped, replies, seen, byQuestion)
                        : new RowSplit(0, hasValidation ? Marks.VALIDATION : Marks.TEST, null, 0, seen, false));
    }

    /** Returns the status that a row's mark gives it; empty for a row that may be trained on. */
    public Optional<RowStatus> marked(JsonNode row, RowTask settings) {
        if (marks == Marks.IGNORED) {
            return Optional.empty();
        }
        return row.properties().stream()
                .filter(column -> settings.heldOut().readsColumn(column.getKey()))
                .filter(column -> !settings.columns().containsValue(column.getKey()))
                .flatMap(column -> named(column.getKey(), column.getValue().asText()).stream())
                .filter(SplitName::isHeldOut)
                .flatMap(split -> split.kind().stream())
                .findFirst()
                .map(kind -> kind == SplitName.Kind.TEST
                        ? statusOf(Marks.TEST, RowStatus.TEST)
                        : statusOf(Marks.VALIDATION, RowStatus.VALIDATION));
    }

    /** Returns whether a value in a column of marks makes its row a validation or test row. */
    public static boolean holdsOut(String column, String value) {
        return named(column, value).filter(SplitName::isHeldOut).isPresent();
    }

    /**
     * Returns the split that a column's value names or flags. A row that is flagged as no training row is a test row.
     */
    private static Optional<SplitName> named(String column, String value) {
        Optional<SplitName> flagged = HeldOut.Marked.flaggedSplit(column).map(SplitName::new);
        if (flagged.isEmpty()
                || !(YES.matcher(value).matches() || NO.matcher(value).matches())) {
            return Optional.of(new SplitName(value))
                    .filter(split -> HeldOut.Marked.namesSplits(column)
                            || split.otherWords().isEmpty());
        }
        return flagged.get().isHeldOut()
                ? flagged.filter(any -> YES.matcher(value).matches())
                : Optional.of(new SplitName(SplitName.Kind.TEST.standardName()))
                        .filter(any -> NO.matcher(value).matches());
    }

    private RowStatus statusOf(Marks mark, RowStatus leftOut) {
        return marks == mark ? RowStatus.HELD_OUT : leftOut;
    }
}
