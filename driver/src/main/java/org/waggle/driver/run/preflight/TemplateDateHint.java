package org.waggle.driver.run.preflight;

import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Recipe;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Warns that a chat template inserts the current date. Waggle supplies a fixed date instead, so that prompts are the
 * same every day.
 */
public final class TemplateDateHint {
    private TemplateDateHint() {}

    /**
     * Returns a hint about the date in the prompts, or an empty string if no template uses it.
     *
     * @param recipe supplies each task's first problem; datasets that are not open yet are skipped
     * @param models the models of its nodes
     */
    public static String message(Recipe recipe, List<Model> models) {
        return models.stream()
                .filter(model ->
                        !(DerivedTask.source(recipe.node(model.spec().name()).task()) instanceof RowTask))
                .map(model -> message(recipe, model.spec()))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse("");
    }

    private static Optional<String> message(Recipe recipe, ModelSpec model) {
        Problem problem = Guarded.of(
                        recipe.node(model.name()).task(), recipe.engine().componentTimeoutSeconds())
                .call("training problem 0", it -> it.problem(new Seed(recipe.seed()), Split.TRAIN, 0));
        PromptInspection inspection = new PromptInspection(TokenizerCache.prompts(model));
        if (!inspection.usesDate(problem)) {
            return Optional.empty();
        }
        String day = DateTimeFormatter.ofPattern("d MMMM uuuu", Locale.ENGLISH).format(LocalDate.now(Prompts.DAY));
        String remedy = inspection
                .dateVariable(problem)
                .map(name -> "to change the date, set %s in models.%s.prompts.variables"
                        .formatted(name, recipe.node(model.name()).model()))
                .orElse("the template has no variable to override it");
        return Optional.of("the chat template inserts today's date; it is fixed at %s to keep the run reproducible (%s)"
                .formatted(day, remedy));
    }
}
