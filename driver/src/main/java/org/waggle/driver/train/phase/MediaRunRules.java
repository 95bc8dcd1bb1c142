package org.waggle.driver.train.phase;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Warning;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.learn.gradient.MediaDemonstrationWorker;
import org.waggle.executor.model.policy.MediaShape;

/**
 * The run rules for a media model, which trains by SFT or on its own local rollouts, without a critic. Its examples
 * show only the prompt.
 */
record MediaRunRules(MediaShape shape) implements RunRules {
    @Override
    public List<String> unsupported(Recipe recipe) {
        List<String> keys = new ArrayList<>();
        if (recipe.hasEnvironment()) {
            keys.add("environment");
        }
        if (!(recipe.exchange() instanceof ExchangeRecipe.None)) {
            keys.add("exchange");
        }
        if (!(recipe.rollouts() instanceof RolloutsRecipe.Local)) {
            keys.add("rollouts");
        }
        return keys;
    }

    @Override
    public List<String> unsupported(PhaseRecipe phase, String key) {
        List<String> keys = new ArrayList<>();
        if (!(phase instanceof Supervised) && phase.sampling().isEmpty()) {
            keys.add(key);
        }
        if (phase.objective().trainsValueHead()) {
            keys.add(key + ".objective");
        }
        if (phase instanceof Reinforcement rl && rl.allocator().usesGradientNorms(0)) {
            keys.add(key + ".allocator");
        }
        if (phase instanceof Reinforcement rl && rl.notesOldLogp()) {
            // The trainer's pass before the updates reads tokens, and not a denoising path.
            keys.add(key + ".correction");
        }
        return keys;
    }

    @Override
    public boolean scoresMedia() {
        return true;
    }

    @Override
    public void requireRewardUse(Sampler sampler, String rewardName) {
        // The scores are saved with the outputs.
    }

    @Override
    public ItemMaker demonstrations(Guarded<Task> task, Seed seed) {
        return new MediaDemonstrationWorker(task, seed, shape);
    }

    @Override
    public List<ExampleSequence> example(TrainingItem item, PhaseRecipe phase) {
        return List.of(ExampleSequence.prompt(item.sequences().get(0).promptTokens()));
    }

    @Override
    public String legend(PhaseRecipe phase) {
        return PhaseExamples.PROMPT_ONLY;
    }

    @Override
    public List<Warning> hints(PhaseExamples examples, List<Problem> probed) {
        return List.of();
    }

    @Override
    public Stream<String> generateArguments(PromptRecipe format, String prompt) {
        return Stream.of("--out", "images", prompt);
    }
}
