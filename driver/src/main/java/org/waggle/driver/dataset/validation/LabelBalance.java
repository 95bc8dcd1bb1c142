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

    /** Warns if a loss that weighs the labels against each other would get only one of them. */
    List<Warning> warnings(List<PhaseRecipe> phases) {
        boolean isOneSided = (desirable == 0) != (undesirable == 0);
        return isOneSided && !Components.find(phases, UnpairedObjective.class).isEmpty()
                ? List.of(WarningKind.UNBALANCED_LABELS.of(
                        "%,d rows are desirable and %,d undesirable (check the column of the labels, or add the other kind)"
                                .formatted(desirable, undesirable)))
                : List.of();
    }
}
