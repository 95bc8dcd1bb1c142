package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.learn.objective.UnpairedObjective;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;

/** Counts the desirable and the undesirable completions of the training rows. */
public final class LabelBalance implements Serializable {
    private static final long serialVersionUID = 1;

    private long desirable;
    private long undesirable;

    void add(Problem problem) {
        if (Labels.isNegative(problem.extra().getOrDefault(RowTask.LABEL, ""))) {
            undesirable++;
        } else {
            desirable++;
        }
    }

    void addAll(LabelBalance later) {
        desirable += later.desirable;
        undesirable += later.undesirable;
    }

    /** Returns what the phases' objectives say about these counts. */
    List<Warning> warnings(List<PhaseRecipe> phases) {
        return Components.find(phases, UnpairedObjective.class).stream()
                .filter(any -> desirable + undesirable > 0)
                .flatMap(objective -> objective.imbalance(desirable, undesirable).stream())
                .map(advice -> WarningKind.UNBALANCED_LABELS.of(
                        "%,d rows are desirable and %,d undesirable, %s".formatted(desirable, undesirable, advice)))
                .toList();
    }
}
