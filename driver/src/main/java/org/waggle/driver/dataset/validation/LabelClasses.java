package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.Collections;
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

/** Finds a detected label that numbers the completion's class. SFT would take it for a rating, and skip that class. */
public final class LabelClasses implements Serializable {
    private static final long serialVersionUID = 1;

    /** Labels that pass for ratings can number three classes: -1, 0 and 1. */
    private static final int MAX_CLASSES = 3;

    private final SortedSet<String> kept = new TreeSet<>();
    private final SortedSet<String> skipped = new TreeSet<>();
    private long rows;

    void add(RowTask settings, Problem problem) {
        if (settings.hasDetectedColumns() && settings.hasLabels()) {
            boolean isSkipped = Labels.isNegative(problem.extra().getOrDefault(RowTask.LABEL, ""));
            add(isSkipped ? skipped : kept, settings.demonstration(problem, new Seed(0)));
            rows++;
        }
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
    }

    /** Throws a {@link RunException} if the rows repeat a few completions, each of which always has the same label. */
    void refuse(RowTask settings) {
        int classes = kept.size() + skipped.size();
        if (skipped.isEmpty() || kept.isEmpty() || classes > MAX_CLASSES || rows <= MAX_CLASSES) {
            return;
        }
        if (Collections.disjoint(kept, skipped)) {
            String others = settings.columns().entrySet().stream()
                    .filter(role -> !role.getKey().equals(RowTask.LABEL))
                    .map(role -> role.getKey() + ": " + role.getValue())
                    .collect(Collectors.joining(", ", "'task.columns={", "}'"));
            throw RunException.input(
                    "Cannot infer whether column '%s' of %s is a class or a rating: as a rating, it would make SFT skip every"
                            + " row whose completion is %s (to train on all rows, %s; to skip those, add the role label to it)",
                    settings.columns().getOrDefault(RowTask.LABEL, ""),
                    Table.described(settings.path()),
                    Quote.of(skipped.first()),
                    Term.SET_ADVICE.of(others));
        }
    }
}
