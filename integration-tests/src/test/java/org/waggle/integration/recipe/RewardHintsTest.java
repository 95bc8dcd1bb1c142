package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.warning.Warning;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.report.health.Hints;

class RewardHintsTest {
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+="}}
            task: {type: addition, prompt: "{a}+{b}="}
            rewards: {a: %s, other: random}
            evaluators: {}
            phases: [{type: grpo, name: rl, sampler: {settings: {max-tokens: 8}}}]
            """;

    private int step;

    @Test
    void aChannelThatStaysAtZeroIsReportedOnceAfterFiveSteps() {
        Hints hints = hints("format-tags");

        assertThat(steps(hints, 4, scores(0, 0, 0.5))).isEmpty();
        assertThat(steps(hints, 1, scores(0, 0, 0.5)))
                .containsExactly(new Warning(
                        "constant-reward",
                        "the reward a gave every completion 0 for 5 steps, so it teaches nothing: it cannot parse the"
                                + " completions, or the task is too hard or too easy; inspect the rollouts"));
        assertThat(steps(hints, 40, scores(0, 0, 0.5))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {type: column, name: x} | 1 | 1
        {type: column, name: x} | 0.1 | 1
        format-tags | 1 | 0
        finished | 1 | 0
        {type: length, from: 0, to: 9, slack: 1} | 0 | 0
        {type: length, from: 0, to: 9, slack: 1} | -1 | 1
        """)
    void aBuiltInRuleAtItsBestScoreIsSatisfiedAndNotStuck(String reward, double score, int warnings) {
        assertThat(steps(hints(reward), 6, scores(score, 0, 0.5))).hasSize(warnings);
    }

    @Test
    void rewardsThatCancelAreNotConstant() {
        assertThat(steps(hints("math"), 6, scores(0, 1, 0))).isEmpty();
    }

    @Test
    void aChannelThatHasVariedIsReportedOnlyIfNothingIsRewarded() {
        Hints hints = hints("math");
        steps(hints, 1, scores(0.5, 0.5, 0.5));

        assertThat(steps(hints, 9, scores(0, 0, 0.5))).isEmpty();
        assertThat(steps(hints, 5, scores(0, 0, 0))).extracting(Warning::name).containsExactly("constant-reward");
    }

    @Test
    void aChannelThatIsOnlyLoggedMayBeConstant() {
        Hints hints = hints("math", "phases.rl.composer.weights={a: 0, other: 1}");

        assertThat(steps(hints, 6, scores(0, 0, 0.5))).isEmpty();
    }

    private static Hints hints(String reward, String... overrides) {
        Recipe recipe = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("my.yaml"))
                .read("my.yaml", RECIPE.formatted(reward), List.of(overrides));
        return Hints.of(recipe, recipe);
    }

    private static Map<String, Double> scores(double mean, double spread, double composed) {
        return Map.of("reward/a", mean, "reward_std/a", spread, "reward/mean", composed);
    }

    private List<Warning> steps(Hints hints, int count, Map<String, Double> numbers) {
        List<Warning> all = new ArrayList<>();
        IntStream.range(0, count)
                .forEach(any -> all.addAll(hints.next(new MetricsLine(++step, "rl", "policy", 0, numbers, List.of()))));
        return all;
    }
}
