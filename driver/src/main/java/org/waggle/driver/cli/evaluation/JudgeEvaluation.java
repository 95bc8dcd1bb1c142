package org.waggle.driver.cli.evaluation;

import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.spi.Environment;
import org.waggle.driver.cli.option.TaskFiles;
import org.waggle.driver.evaluation.FalsePositiveRates;
import org.waggle.driver.evaluation.MasterKeys;
import org.waggle.driver.evaluation.Measurements;
import org.waggle.driver.evaluation.RankedAnswers;
import org.waggle.driver.evaluation.TaskEvaluation;
import org.waggle.driver.evaluation.TextScorer;
import org.waggle.driver.stage.Measurement;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.policy.TokenizerCache;

/**
 * Evaluates a reward on labelled completions, or on content-free phrases.
 *
 * @param options select and configure the reward
 * @param seed for the rewards and the task
 * @param model provides the tokenizer; null if no reward counts tokens
 */
record JudgeEvaluation(
        TaskOptions options, Seed seed, @Nullable ModelSpec model) {
    /**
     * Measures how well the reward ranks a file's completions, and returns a table or JSON.
     *
     * @param threshold minimum score of a correct completion, if classification is measured too
     * @param comparesFilters whether the filters of PF-PPO are compared too
     */
    String ranked(Path file, OptionalDouble threshold, boolean comparesFilters) {
        SortedMap<String, Measurement> measured = new RankedAnswers(
                        file, options.judge().map(this::judge), threshold, comparesFilters)
                .measured(System.err::print);
        return options.json() ? Measurements.means(measured) : Measurements.table(measured);
    }

    /** Measures the reward's false positive rates on a task's problems, and returns a table or JSON. */
    String fooled(TaskFiles files) {
        TaskRecipe given = options.recipe();
        RewardRecipe rewards = options.judge().orElseGet(() -> options.only(given.channels()));
        TaskRecipe judged = new TaskRecipe(given.task(), rewards.rewards());
        FalsePositiveRates fooled = fooled(files.read(judged, model, new Environment.None()), rewards);
        return options.json() ? fooled.json() : fooled.table();
    }

    private FalsePositiveRates fooled(TaskRecipe recipe, RewardRecipe rewards) {
        int asked = options.asked(recipe);
        TextScorer judge = judge(rewards).with(recipe.task().optionalColumns());
        return new MasterKeys(recipe.task(), judge, options.threshold(), seed)
                .measured(
                        TaskEvaluation.problems(recipe, asked, seed),
                        done -> System.err.printf("%,d of %,d problems%n", done, asked),
                        System.err::print);
    }

    private TextScorer judge(RewardRecipe rewards) {
        RewardCommand.validateModels(rewards);
        Function<String, int[]> tokens = model == null
                ? text -> new int[0]
                : TokenizerCache.prompts(model.files(), new PromptRecipe.Plain())
                        .tokenizer()::encode;
        return TextScorer.of(rewards, options.timeout(), FailedReward.DROP, seed, tokens);
    }
}
