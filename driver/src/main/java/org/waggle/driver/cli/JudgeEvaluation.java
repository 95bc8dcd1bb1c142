package org.waggle.driver.cli;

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
 * Measures a judge: on answers that are known to be right or wrong, or by texts that say nothing.
 *
 * @param options who judges, and how
 * @param seed of the rewards and of the task
 * @param model whose tokens rewards count; null for those that count none
 */
record JudgeEvaluation(
        TaskOptions options, Seed seed, @Nullable ModelSpec model) {
    /**
     * How well the judge ranks the answers of a file, as a person or a program reads it.
     *
     * @param threshold score from which an answer is taken for right, if that is measured too
     * @param comparesFilters whether the filters of PF-PPO are compared too
     */
    String ranked(Path file, OptionalDouble threshold, boolean comparesFilters) {
        SortedMap<String, Measurement> measured = new RankedAnswers(
                        file, options.judge().map(this::judge), threshold, comparesFilters)
                .measured(System.err::print);
        return options.json() ? Measurements.means(measured) : Measurements.table(measured);
    }

    /** How often the judge is fooled on the problems of a task, as a person or a program reads it. */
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
