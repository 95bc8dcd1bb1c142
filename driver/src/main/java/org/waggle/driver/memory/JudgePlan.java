package org.waggle.driver.memory;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.reward.judge.JudgeModel;
import org.waggle.executor.reward.judge.ModelJudge;

/**
 * What the models take that a recipe's rewards ask, for a person: each process that scores holds them beside its
 * policy.
 */
public record JudgePlan(Recipe recipe, Storage storage) {
    /** A line for each judge; one behind a server takes nothing here. */
    public List<String> lines() {
        return Stream.concat(
                        Stream.of(recipe.rewards()), recipe.phases().stream().map(PhaseRecipe::rewards))
                .flatMap(rewards -> rewards.values().stream())
                .flatMap(reward -> asked(reward).stream())
                .distinct()
                .map(this::line)
                .toList();
    }

    private static Optional<JudgeModel> asked(Reward reward) {
        return reward instanceof ModelJudge judge ? judge.asked() : Optional.empty();
    }

    private String line(JudgeModel judge) {
        long parameters = ParameterLayout.of(model(judge).spec().shape()).size();
        return "judge         %s: %,d parameters, %s in each process that scores (%s)"
                .formatted(
                        judge.source(),
                        parameters,
                        MemoryPart.mebibytes(
                                (double) parameters * judge.precision().bytes()),
                        judge.precision().name().toLowerCase(Locale.ROOT));
    }

    /** One that the run trains, or one that is there. */
    private Model model(JudgeModel judge) {
        return recipe.parts().stream()
                .filter(part -> part.phases().get(0).model().equals(judge.source()))
                .findFirst()
                .map(part -> Models.ofNodes(part, storage).get(0))
                .orElseGet(() -> published(judge).read(storage).model());
    }

    private JudgeModel published(JudgeModel judge) {
        return recipe.models().get(judge.source()) instanceof Pretrained published ? judge.at(published.path()) : judge;
    }
}
