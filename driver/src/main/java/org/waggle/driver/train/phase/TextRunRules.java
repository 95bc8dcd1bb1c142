package org.waggle.driver.train.phase;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.learn.gradient.DemonstrationWorker;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.PromptInspection;

/** The run rules for a text model, which supports every phase type and whose examples are shown token by token. */
record TextRunRules(TextShape shape) implements RunRules {
    @Override
    public List<String> unsupported(Recipe recipe) {
        return List.of();
    }

    @Override
    public List<String> unsupported(PhaseRecipe phase, String key) {
        return List.of();
    }

    @Override
    public boolean scoresMedia() {
        return false;
    }

    @Override
    public void requireRewardUse(Sampler sampler, String rewardName) {
        if (!sampler.usesRewards()) {
            throw RunException.input(
                    "Invalid %s: the sampler calls no reward (remove it, or choose a sampler such as best-of-n)",
                    rewardName);
        }
    }

    @Override
    public ItemMaker demonstrations(Guarded<Task> task, Seed seed) {
        return new DemonstrationWorker(task, seed, shape);
    }

    @Override
    public List<ExampleSequence> example(TrainingItem item, PhaseRecipe phase) {
        List<ExampleSequence> sequences = ExampleSequence.of(item, phase);
        return shape.isEncoder()
                ? sequences.stream().map(ExampleSequence::scoredAtStart).toList()
                : sequences;
    }

    @Override
    public String legend(PhaseRecipe phase) {
        return phase.objective().trainsWriter() ? "trained tokens in [[ ]]" : "scored tokens in [[ ]]";
    }

    @Override
    public List<Warning> hints(PhaseExamples examples, List<Problem> probed) {
        PromptInspection inspection = new PromptInspection(TokenizerCache.prompts(examples.model()));
        return examples.missingStop(inspection, probed).map(WarningKind.MISSING_STOP_TOKEN::of).stream()
                .toList();
    }

    @Override
    public Stream<String> generateArguments(PromptRecipe format, String prompt) {
        // Documents and tokenized rows have no prompt to suggest.
        String shown = prompt.isEmpty() ? "YOUR PROMPT" : prompt;
        return format instanceof PromptRecipe.Chat ? Stream.of("--chat", shown) : Stream.of(shown);
    }
}
