package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.executor.learn.objective.KlEstimator.K3;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PromptRecipe.Chat;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.train.phase.Reinforcement;
import org.waggle.executor.learn.advantage.GroupMean;
import org.waggle.executor.learn.advantage.GroupMean.Deviation;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.ClippedRatio;
import org.waggle.executor.learn.objective.ClippedWeight;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.rollout.allocator.DynamicSampling;
import org.waggle.executor.rollout.allocator.Fixed;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.evaluator.Greedy;
import org.waggle.executor.score.reward.Numeric;

/** What a recipe means that leaves out what has a default. */
@Tag("slow")
class ShortRecipeTest {
    private static final String TEN_LINES = """
            models: {policy: SmolLM2-135M-Instruct}
            task: sums.jsonl
            rewards: math
            phases:
              - {type: sft, steps: 100}
              - {type: grpo, steps: 200, problems: 32}
            """;

    private static final RecipeReader READER =
            new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));

    private static Recipe read(String text, String... overrides) {
        return READER.read("recipes/my.yaml", text, List.of(overrides));
    }

    private static Reinforcement grpo(String... overrides) {
        return (Reinforcement) read(TEN_LINES, overrides).phases().get(1);
    }

    private static String refusal(String text, String... overrides) {
        try {
            return "not refused: " + read(text, overrides);
        } catch (RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void tenLinesNameModelDataRewardAndMethods() {
        Recipe recipe = read(TEN_LINES);

        assertThat(recipe.name()).isEqualTo("my");
        assertThat(recipe.models())
                .isEqualTo(Map.of(
                        "policy",
                        new Pretrained(
                                "SmolLM2-135M-Instruct", new Chat("", Map.of()), new AdapterRecipe.None(), List.of())));
        assertThat(recipe.task()).isInstanceOfSatisfying(Dataset.class, data -> {
            assertThat(data.path()).isEqualTo("sums.jsonl");
            assertThat(data.format()).isEqualTo(DataFormat.JSONL);
            assertThat(data.columns()).isEqualTo(Map.of("prompt", "question", "answer", "answer"));
            assertThat(data.heldOut()).isEqualTo(new HeldOut.Marked());
        });
        assertThat(recipe.evaluators()).isEqualTo(Map.of("held-out", new Greedy(100, "math", 1, 512, List.of())));
        assertThat(recipe.checkpoints().best()).isEqualTo("held-out/mean-score");
        assertThat(recipe.phases()).extracting(PhaseRecipe::name).containsExactly("sft", "grpo");
        assertThat(recipe.phases())
                .extracting(phase -> phase.optimizer().learningRate())
                .containsExactly(3.8e-4, 2.8e-5);
        assertThat(grpo().composer()).isEqualTo(new WeightedSum(Map.of("math", 1.0)));
        assertThat(grpo().objective()).isEqualTo(new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0, false, K3));
        // 17 cores on each of three executors.
        assertThat(recipe.engine().lanes()).isEqualTo(6);
        assertThat(recipe.engine().threadsPerLane()).isEqualTo(8);
        assertThat(recipe.engine().shards()).isEqualTo(9);
    }

    /** A judge and a policy that learns from it, on the same questions. */
    @Test
    void aPhaseMayHaveItsOwnRewardsAndTheRecipeTheTaskOfAPhase() {
        Recipe recipe = read("""
                models: {policy: SmolLM2-135M-Instruct, judge: SmolLM2-135M-Instruct}
                phases:
                  - {type: reward-model, model: judge, task: {type: addition}, steps: 200}
                  - {type: grpo, model: policy, rewards: {quality: {type: model, model: judge}}, steps: 200}
                """);

        assertThat(recipe.task()).isEqualTo(recipe.phases().get(0).task());
        assertThat(recipe.phases().get(1).hasOwnTask()).isFalse();
        assertThat(recipe.rewards()).isEmpty();
        assertThat(recipe.of(recipe.phases().get(1)).rewards()).containsOnlyKeys("quality");
        assertThat(((Reinforcement) recipe.phases().get(1)).composer())
                .isEqualTo(new WeightedSum(Map.of("quality", 1.0)));
    }

    @Test
    void aMapWithoutATypeChangesKeysAndOneWithATypeIsAnother() {
        assertThat(grpo("phases.grpo.objective.clip-high=0.3").objective())
                .isEqualTo(new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.3, 0, false, K3));
        assertThat(grpo("phases.grpo.objective={type: clipped-weight, ratio-cap: 3}")
                        .objective())
                .isEqualTo(new ClippedWeight(Aggregation.TOKEN_MEAN, 3, 0, false, K3));
        assertThat(grpo("phases.grpo.type=dr-grpo", "phases.grpo.advantage.epsilon=0.5")
                        .advantage())
                .isEqualTo(new GroupMean(Deviation.NONE, 0.5));
        assertThat(grpo("phases.grpo.type=dapo", "phases.grpo.allocator.groups=7")
                        .allocator())
                .isEqualTo(new DynamicSampling(7, 8));
    }

    @Test
    void aValueAloneStandsForAComponent() {
        assertThat(grpo("phases.grpo.allocator=16").allocator()).isEqualTo(new Fixed(16));
        assertThat(((Dataset) read(TEN_LINES, "task.held-out=test.jsonl").task()).heldOut())
                .isEqualTo(new HeldOut.Files("test.jsonl"));
        assertThat(((Dataset) read(TEN_LINES, "task.max-tokens=7").task()).path())
                .isEqualTo("sums.jsonl");
        assertThat(read(TEN_LINES, "rewards=numeric").rewards())
                .isEqualTo(Map.of("numeric", new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO)));
    }

    @Test
    void whatAnObjectiveComparesWithIsThere() {
        assertThat(grpo().reference()).isEqualTo(new ReferenceRecipe.None());
        assertThat(grpo("phases.grpo.objective.kl-coefficient=0.1").reference())
                .isEqualTo(new ReferenceRecipe.Initial());
        assertThat(grpo("phases.grpo.objective.kl-coefficient=0.1", "models.policy.adapter=lora")
                        .reference())
                .isEqualTo(new ReferenceRecipe.Initial());
    }

    @Test
    void everyRewardHasAWeightAndAnEvaluator() {
        Recipe recipe = read(TEN_LINES, "rewards={right: math, short: {type: length, from: 0, to: 9, slack: 9}}");

        assertThat(((Reinforcement) recipe.phases().get(1)).composer())
                .isEqualTo(new WeightedSum(Map.of("right", 1.0, "short", 1.0)));
        assertThat(recipe.evaluators()).containsOnlyKeys("held-out", "held-out-right", "held-out-short");
        assertThat(recipe.checkpoints().best()).isEqualTo("held-out/mean-score");
        assertThat(Objects.requireNonNull(recipe.evaluators().get("held-out")).sampling())
                .isEqualTo(Objects.requireNonNull(recipe.evaluators().get("held-out-right"))
                        .sampling());
    }

    @Test
    void theSumThatJudgesARunHasTheWeightsOfANestedComposer() {
        Recipe recipe = read(
                TEN_LINES,
                "rewards={right: math, other: random}",
                "phases.grpo.composer={type: gated, channel: right, composer: {type: weighted-sum, weights: {right: 1, other: 0.1}}}");

        assertThat(recipe.evaluators().get("held-out"))
                .hasFieldOrPropertyWithValue("weights", Map.of("right", 1.0, "other", 0.1));
    }

    @Test
    void nodesHaveTheDefaultsToo() {
        Recipe recipe = read(TEN_LINES, "nodes={ada: {}, ben: {task: {path: more.jsonl, max-tokens: 9}}}");

        assertThat(recipe.node("ada").task()).isEqualTo(recipe.task());
        assertThat(((Dataset) recipe.node("ben").task()).heldOut()).isEqualTo(new HeldOut.Marked());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "task.max-tokns=7 | Unknown key: max-tokns (did you mean max-tokens?",
                "engin.lanes=7 | Unknown key: engin (did you mean engine?",
                "models.polcy.path=x | Unknown key: polcy (did you mean policy? known: policy), --set models.polcy.path=x",
                "task=adition | Unknown task type: adition (did you mean addition?",
                "phases.grpo.type=grppo | Unknown phase type: grppo (did you mean grpo?",
                "phases.grpo.steps=many | Invalid steps: many (must be an integer), --set phases.grpo.steps=many",
                "rewards={a: math, b: exact-match} | not refused",
                "evaluators={x: {type: pass-at-k}} | not refused",
                "rewards={} | Missing value: rewards (training needs at least one; pass --reward"
            })
    void whatIsWrongIsToldAsOfACompleteRecipe(String override, String message) {
        assertThat(refusal(TEN_LINES, override).replace("recipes/my.yaml", "my"))
                .startsWith(message);
    }

    @Test
    void whatNoDefaultKnowsIsAskedForAtOnce() {
        assertThat(refusal("seed: 7"))
                .startsWith("Missing value: models and task of recipes/my.yaml (a recipe names at least")
                .contains("task: sums.jsonl");
    }

    @Test
    void theGivenRecipeIsTheSameWhateverIsAroundItAndSaysWhoNamedIt() {
        RawRecipe given = READER.readRaw("recipes/my.yaml", TEN_LINES, List.of("seed=7"));

        assertThat(READER.readRaw("my.yaml", "# again\n" + TEN_LINES + "seed: 7\n", List.of()))
                .isEqualTo(given);
        assertThat(given.name()).isEqualTo("my");
        assertThat(given.isNamed()).isFalse();
        assertThat(READER.readRaw("my.yaml", TEN_LINES, List.of("name=ours")).isNamed())
                .isTrue();
    }

    @Test
    void aMethodIsNoComponentOfAnotherAxis() {
        assertThatThrownBy(() -> read(TEN_LINES, "phases.grpo.objective=dapo"))
                .hasMessageStartingWith("Unknown objective type: dapo (did you mean dpo?");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tensorboard                                | [TensorBoard[samples=false]]",
                "{type: mlflow, experiment: hive}           | [Mlflow[uri=, experiment=hive, samples=false, model=false]]",
                "[tensorboard, {type: mlflow, model: yes}]  | [TensorBoard[samples=false], Mlflow[uri=, experiment=, samples=false, model=true]]",
                "[]                                         | []"
            })
    void trackersAreOneOrSeveral(String trackers, String meant) {
        assertThat(read(TEN_LINES, "trackers=" + trackers).trackers()).hasToString(meant);
        assertThat(read(TEN_LINES + "trackers: " + trackers).trackers()).hasToString(meant);
    }

    @Test
    void aMisspeltTrackerIsToldWithThoseThatThereAre() {
        assertThat(refusal(TEN_LINES, "trackers=tensorbord"))
                .isEqualTo(
                        "Unknown tracker type: tensorbord (did you mean tensorboard? known: mlflow, tensorboard, wandb), --set trackers=tensorbord (trackers[0])");
    }
}
