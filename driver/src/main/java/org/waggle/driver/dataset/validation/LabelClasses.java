package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * Finds a detected label that may be a class, of the completion or of the prompt. SFT would take it for a rating, and
 * skip that class.
 */
public final class LabelClasses implements Serializable {
    private static final long serialVersionUID = 1;

    /** Labels that pass for ratings can number three classes: -1, 0 and 1. */
    private static final int MAX_CLASSES = 3;

    private final SortedSet<String> kept = new TreeSet<>();
    private final SortedSet<String> skipped = new TreeSet<>();
    private long rows;

    /** Whether a row is skipped whose label is not plainly a rating. */
    private boolean isInDoubt;

    /** Adds a row, given whether some phase trains on the labels themselves. */
    void add(RowTask settings, Problem problem, boolean trainsLabels) {
        if (settings.isDetected(RowTask.LABEL) && settings.hasLabels()) {
            String label = problem.extra().getOrDefault(RowTask.LABEL, "");
            boolean isSkipped = Labels.isNegative(label);
            isInDoubt |=
                    isSkipped && !trainsLabels && !isRating(label.strip().toLowerCase(Locale.ROOT), settings.columns());
            add(isSkipped ? skipped : kept, settings.demonstration(problem, new Seed(0)));
            rows++;
        }
    }

    /** A bare 0 or false may as well mean "no spam", except in the layouts of TRL and LLaMA-Factory. */
    private static boolean isRating(String label, Map<String, String> columns) {
        return label.startsWith("[")
                || Set.of("bad", "incorrect", "undesirable").contains(label)
                || !columns.getOrDefault(RowTask.LABEL, "").equalsIgnoreCase(RowTask.LABEL)
                || (label.equals("false")
                        && (columns.containsKey(RowTask.MESSAGES)
                                || columns.getOrDefault(RowTask.COMPLETION, "").equalsIgnoreCase(RowTask.COMPLETION)));
    }

    private static void add(SortedSet<String> completions, String completion) {
        if (completions.size() <= MAX_CLASSES) {
            completions.add(completion);
        }
    }

    void addAll(LabelClasses later) {
        later.kept.forEach(completion -> add(kept, completion));
        later.skipped.forEach(completion -> add(skipped, completion));
        rows += later.rows;
        isInDoubt |= later.isInDoubt;
    }

    /**
     * Throws a {@link RunException} if a label is in doubt, or if the rows repeat a few completions, each of which
     * always has the same label.
     */
    void refuse(RowTask settings) {
        boolean numbersClasses = !skipped.isEmpty()
                && !kept.isEmpty()
                && kept.size() + skipped.size() <= MAX_CLASSES
                && rows > MAX_CLASSES
                && Collections.disjoint(kept, skipped);
        if (isInDoubt || numbersClasses) {
            String others = settings.columns().entrySet().stream()
                    .filter(role -> !role.getKey().equals(RowTask.LABEL))
                    .map(role -> role.getKey() + ": " + role.getValue())
                    .collect(Collectors.joining(", ", "'task.columns={", "}'"));
            throw RunException.input(
                    "Cannot infer whether column '%s' of %s is a class or a rating: as a rating, it would make SFT skip"
                            + " rows, such as one whose completion is %s (to train on all rows, %s; to skip those, add the role label to it)",
                    settings.columns().getOrDefault(RowTask.LABEL, ""),
                    Table.described(settings.path()),
                    Quote.of(skipped.first()),
                    Term.SET_ADVICE.of(others));
        }
    }
}
