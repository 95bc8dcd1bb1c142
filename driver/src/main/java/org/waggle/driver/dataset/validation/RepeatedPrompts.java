package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.waggle.common.data.Problem;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.Quote;

/** Finds rows that share their prompt but are judged differently, which shows that the prompt lacks the problem. */
public final class RepeatedPrompts implements Serializable {
    private static final long serialVersionUID = 1;

    /** A prompt that most rows have is among the first of each partition. */
    private static final int MAX_PROMPTS = 32;

    /** A dataset may have a few versions of one instruction. */
    private static final int VERSIONS = 3;

    private static final int MIN_ROWS = 3;
    private static final double NEARLY_ALL = 0.9;

    private final Map<String, Repeats> prompts = new LinkedHashMap<>();
    private long rows;

    /** The rows of one prompt, and the hash of what the first is judged by. */
    private record Repeats(String shown, long rows, int truth, boolean varies) implements Serializable {
        Repeats and(Repeats later) {
            return new Repeats(shown, rows + later.rows, truth, varies || later.varies || truth != later.truth);
        }
    }

    /** Counts a row. Without rewards, only its answer judges it, since one prompt may have many good completions. */
    void add(Problem problem, boolean hasRewards) {
        rows++;
        int truth = List.of(problem.answer(), hasRewards ? problem.extra() : "").hashCode();
        merge(ValidatedRows.question(problem).name(), new Repeats(Quote.of(problem.prompt()), 1, truth, false));
    }

    private void merge(String prompt, Repeats repeats) {
        if (prompts.size() < MAX_PROMPTS || prompts.containsKey(prompt)) {
            prompts.merge(prompt, repeats, Repeats::and);
        }
    }

    void addAll(RepeatedPrompts later) {
        rows += later.rows;
        later.prompts.forEach(this::merge);
    }

    /** Returns whether nearly all rows have one of a few prompts, without a {@link #warning} that says so. */
    boolean areShared() {
        return rows > 0
                && rowsOf(common(any -> true)) >= NEARLY_ALL * rows
                && warning().isEmpty();
    }

    private List<Repeats> common(Predicate<Repeats> counts) {
        return prompts.values().stream()
                .filter(prompt -> prompt.rows() >= MIN_ROWS && counts.test(prompt))
                .sorted(Comparator.comparingLong(Repeats::rows).reversed())
                .limit(VERSIONS)
                .toList();
    }

    private static long rowsOf(List<Repeats> common) {
        return common.stream().mapToLong(Repeats::rows).sum();
    }

    Optional<Warning> warning() {
        List<Repeats> common = common(Repeats::varies);
        long repeated = rowsOf(common);
        return common.stream()
                .findFirst()
                .filter(any -> repeated >= NEARLY_ALL * rows)
                .map(most -> WarningKind.REPEATED_PROMPTS.of(
                        ("%,d of %s share %s, such as '%s', although their answers or tests differ, so the model cannot"
                                        + " tell them apart (set task.columns.prompt to the column with the problem)")
                                .formatted(
                                        repeated,
                                        Quote.rows(rows),
                                        common.size() == 1 ? "one prompt" : common.size() + " prompts",
                                        most.shown())));
    }
}
