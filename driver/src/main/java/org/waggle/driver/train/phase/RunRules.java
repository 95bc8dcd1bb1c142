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
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.model.policy.ModelSpec;

/** What a run can do with a text or a media model, and how it builds and shows that model's examples. */
public sealed interface RunRules permits TextRunRules, MediaRunRules {
    /** Returns the rules of a model. */
    static RunRules of(ModelSpec model) {
        return model.modality().select(TextRunRules::new, MediaRunRules::new);
    }

    /** Returns the top-level keys of a recipe that ask for something the model cannot do. */
    List<String> unsupported(Recipe recipe);

    /** Returns the keys of a phase that the model does not support: {@code key} itself, or keys below it. */
    List<String> unsupported(PhaseRecipe phase, String key);

    /** Returns whether rewards score outputs other than text, such as images. */
    boolean scoresMedia();

    /**
     * Validates that a reward given outside training is used: the sampler calls it, or its scores are saved with the
     * outputs.
     *
     * @throws RunException if the scores would be discarded
     */
    void requireRewardUse(Sampler sampler, String rewardName);

    /** Returns the converter from a task's demonstrations to SFT items. */
    ItemMaker demonstrations(Guarded<Task> task, Seed seed);

    /** Returns the sequences that show an item of an offline phase to the user. */
    List<ExampleSequence> example(TrainingItem item, PhaseRecipe phase);

    /** Explains how to read an {@link #example}. */
    String legend(PhaseRecipe phase);

    /** Returns hints about the tokens of a phase's first problems. */
    List<Warning> hints(PhaseExamples examples, List<Problem> probed);

    /** Returns the arguments with which {@code waggle generate} tries the trained model on a prompt. */
    Stream<String> generateArguments(PromptRecipe format, String prompt);
}
