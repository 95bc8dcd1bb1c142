package org.waggle.driver.report.health;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Reward;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.score.reward.Ensemble;
import org.waggle.executor.score.reward.model.ModelReward;

/** Warns when a query reads {@code bald} from the heads of one reward model, which is a poor measure of uncertainty. */
public final class SharedHeads {
    private static final Pattern BALD = Pattern.compile("\\bbald\\b", Pattern.CASE_INSENSITIVE);

    private SharedHeads() {}

    /**
     * Returns a hint for the first phase whose query reads {@code bald} after such a model has scored completions.
     *
     * @param recipe the whole recipe
     * @param hasSeveralHeads tests a reward model, given its name or path
     */
    public static Optional<String> hint(Recipe recipe, Predicate<String> hasSeveralHeads) {
        List<PhaseRecipe> phases = recipe.phases();
        return phases.stream()
                .filter(SharedHeads::readsBald)
                .flatMap(phase -> phases.subList(0, phases.indexOf(phase)).stream()
                        .filter(earlier -> earlier.signals().contains(TrainingSignal.REWARDS))
                        .flatMap(earlier -> scorer(recipe.of(earlier), hasSeveralHeads).stream())
                        .map(model -> message(phase, model)))
                .findFirst();
    }

    private static boolean readsBald(PhaseRecipe phase) {
        return DerivedTask.source(phase.task()) instanceof Query query
                && BALD.matcher(query.sql()).find();
    }

    /** Returns the model whose heads give {@code bald}, which comes from the first channel with several scores. */
    private static Optional<String> scorer(Recipe recipe, Predicate<String> hasSeveralHeads) {
        for (Reward reward : recipe.rewards().values()) {
            if (reward instanceof Ensemble) {
                return Optional.empty();
            }
            if (reward instanceof ModelReward one && one.label().isEmpty() && hasSeveralHeads.test(one.model())) {
                return Optional.of(one.model());
            }
        }
        return Optional.empty();
    }

    private static String message(PhaseRecipe phase, String model) {
        return ("phase %s selects pairs by bald, but the heads of one reward model (%s) score them: such heads can be"
                        + " worse than chance at finding misranked pairs; score with an ensemble reward of separately"
                        + " trained models")
                .formatted(phase.name(), model);
    }
}
