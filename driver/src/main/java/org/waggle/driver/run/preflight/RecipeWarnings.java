package org.waggle.driver.run.preflight;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.report.health.GuidedTraining;
import org.waggle.driver.train.phase.QueryChats;
import org.waggle.driver.train.phase.Validation;
import org.waggle.driver.train.stage.heldout.EvaluationStage;
import org.waggle.executor.model.Model;

/** What {@code check} and a run's start both say about a recipe, whatever the hardware. */
public final class RecipeWarnings {
    private RecipeWarnings() {}

    /** Reports on a recipe whose dataset is open, given the models of its nodes. */
    public static void report(Recipe opened, List<Model> models, Log log) {
        WarningKind.GUIDED_SAMPLING.ifAny(GuidedTraining.hint(opened)).ifPresent(log::warn);
        QueryChats.warnings(opened).forEach(log::warn);
        Stream.of(TemplateDateHint.message(opened, models), EvaluationStage.fewer(opened), Validation.hint(opened))
                .forEach(log::note);
    }
}
