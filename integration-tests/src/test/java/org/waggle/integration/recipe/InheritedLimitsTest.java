package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.recipe.ShippedRecipe;

/** Evaluators and trained models inherit the stop strings and the length of training. */
class InheritedLimitsTest {
    private static final String RECIPE = """
            models: {policy: SmolLM2-135M-Instruct}
            task: sums.jsonl
            rewards: math
            phases:
              - {type: raft, sampler: {settings: {max-tokens: 20}}}
              - {type: grpo, sampler: {settings: {max-tokens: 900, stop: ["\\nQuestion:", "7"]}}}
              - {type: sft}
            """;
    private static final List<String> STOP = List.of("\nQuestion:", "7");
    private static final RecipeReader READER =
            new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));
    private static final RecipeWriter WRITER = new RecipeWriter(ShippedRecipe.REGISTRY);

    @Test
    void theDefaultEvaluatorFollowsTheLastPhaseThatSamples() {
        assertLimits(900, STOP);
    }

    @Test
    void wrappedEvaluatorsAndSearchesInheritToo() {
        assertLimits(900, STOP, "evaluators.held-out={type: drift, evaluator: pass-at-k}");
        assertLimits(900, STOP, "evaluators.held-out={type: search, sampler: best-of-n}");
    }

    @Test
    void anEvaluatorKeepsWhatItSaysItself() {
        assertLimits(512, STOP, "evaluators.held-out={max-tokens: 512}");
        assertLimits(900, List.of(), "evaluators.held-out={type: pass-at-k, sampling: {stop: []}}");
    }

    @Test
    void aPhaseWithATaskOfItsOwnIsPassedOver() {
        assertLimits(20, List.of(), "phases.grpo.task={type: addition}");
    }

    @Test
    void anInvalidLengthIsReportedAtThePhase() {
        assertThatThrownBy(() -> read("phases.grpo.sampler.settings.max-tokens=0"))
                .hasMessageContaining("must be >= 1")
                .hasMessageNotContaining("evaluators");
    }

    @Test
    void theLimitsOfAStoredRunSurviveSaving() {
        CompletionLimits limits = ofRun(WRITER.write(read())).orElseThrow();

        assertThat(limits).isEqualTo(new CompletionLimits(900, STOP, false));
        assertThat(CompletionLimits.read("saved", limits.write())).isEqualTo(limits);
    }

    @Test
    void aRunOfAnEarlierReleaseResumesWithItsOwnEvaluators() {
        Recipe stored = read("evaluators.held-out={max-tokens: 512, stop: []}");
        BegunRun run = new BegunRun("stored", WRITER.write(stored), Optional.empty(), false, note -> {});
        RecipeReader reader = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"))
                .continuing(Optional.of(run));

        assertThat(reader.read("my.yaml", RECIPE, List.of())).isEqualTo(stored);
        assertThat(reader.read("my.yaml", RECIPE, List.of("evaluators.held-out.problems=7")))
                .isNotEqualTo(stored);
    }

    private static Optional<CompletionLimits> ofRun(String yaml) {
        return CompletionLimits.ofRun("stored", yaml, "policy");
    }

    private static Recipe read(String... overrides) {
        return READER.read("my.yaml", RECIPE, List.of(overrides));
    }

    private static void assertLimits(int maxTokens, List<String> stop, String... overrides) {
        assertThat(read(overrides).evaluators().values()).singleElement().satisfies(evaluator -> {
            SamplingSettings settings = evaluator.sampling();
            assertThat(settings.maxTokens()).isEqualTo(maxTokens);
            assertThat(settings.stop()).isEqualTo(stop);
        });
    }
}
