package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.CorrectionRecipe;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.report.health.Hints;
import org.waggle.driver.run.memory.estimate.JudgePlan;
import org.waggle.driver.train.phase.Reinforcement;
import org.waggle.executor.learn.advantage.GeneralizedAdvantage;
import org.waggle.executor.learn.objective.ActorCritic;
import org.waggle.executor.learn.objective.ClippedRatio;
import org.waggle.executor.learn.selector.BestOfGroup;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.score.reward.judge.VerdictForm;
import org.waggle.research.judge.VerdictReward;

/** Defaults and hints that depend on a phase's model, its rewards and the phases before it. */
@Tag("slow")
class MethodDefaultsTest {
    private static final String LORA = "models.policy.adapter=lora";
    private static final String MODEL = "rewards={quality: {type: model, model: ./rm}}";
    private static final String JUDGE = "rewards={self: {type: judge, model: policy, question: Good}}";

    private static Recipe read(String phases, String... overrides) {
        String text = "{models: {policy: ./small}, task: addition, rewards: math, phases: [%s]}".formatted(phases);
        return new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"))
                .read("my.yaml", text, List.of(overrides));
    }

    private static PhaseRecipe last(String phases, String... overrides) {
        List<PhaseRecipe> all = read(phases, overrides).phases();
        return all.get(all.size() - 1);
    }

    @Test
    void theBaseIsTheReferenceOnlyWhileTheAdapterIsNew() {
        assertThat(last("dpo", LORA).reference()).isEqualTo(new ReferenceRecipe.Base());
        assertThat(List.of(last("sft, dpo", LORA), last("dpo, dpo", LORA), last("dpo", "models.policy.adapter=kept")))
                .extracting(PhaseRecipe::reference)
                .containsOnly(new ReferenceRecipe.Initial());
    }

    @Test
    void aShortPhaseOfDpoRaisesTheDefaultRateButNoGivenOrTunedOne() {
        OptimizerRecipe usual = last("dpo").optimizer();

        assertThat(Stream.of(10, 50, 250, 500, 5000).map(updates -> usual.peak(updates) / usual.learningRate()))
                .zipSatisfy(
                        List.of(10, 10, 2, 1, 1),
                        (raised, expected) -> assertThat(raised).isCloseTo(expected, within(1e-9)));
        assertThat(last("dpo", "phases[0].optimizer.learning-rate=3e-6")
                        .optimizer()
                        .peak(10))
                .isEqualTo(3e-6);
        assertThat(last("dpo", "tuning=halving").optimizer().usualUpdates()).isZero();
        assertThat(last("tulu-dpo").optimizer().usualUpdates()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"sft,3.8e-4,1e-3", "dpo,1.9e-5,1.9e-4", "reward-model,1.9e-4,1e-3", "grpo,2.8e-5,2.8e-4"})
    void anAdapterGetsTenTimesTheDefaultRateUpToALimitButNotTheGivenOne(String method, double full, double adapted) {
        assertThat(last(method).optimizer().learningRate()).isEqualTo(full);
        assertThat(last(method, LORA).optimizer().learningRate()).isEqualTo(adapted);
        assertThat(last(method, LORA, "phases[0].optimizer.learning-rate=3e-6")
                        .optimizer()
                        .learningRate())
                .isEqualTo(3e-6);
    }

    @Test
    void everyMethodPenalizesKlUnderALearnedReward() {
        assertThat(List.of(
                        ((ActorCritic) last("ppo", MODEL).objective()).policy(),
                        last("rloo", JUDGE).objective(),
                        last("rloo").objective(),
                        last("{type: rloo, reference: none}", MODEL).objective(),
                        last("grpo", MODEL).objective(),
                        last("{type: grpo, objective: {kl-coefficient: 0}}", MODEL)
                                .objective()))
                .extracting(objective -> ((ClippedRatio) objective).klCoefficient())
                .containsExactly(0.05, 0.05, 0.0, 0.0, 0.05, 0.0);
        assertThat(List.of("dapo", "gspo", "cispo")).allSatisfy(method -> {
            assertThat(last(method, MODEL).usesReference()).isTrue();
            assertThat(last(method).usesReference()).isFalse();
        });
    }

    @Test
    void rolloutsFromAServerAreCorrectedUnlessTheRatiosOfSeveralUpdatesDoThat() {
        String vllm = "rollouts={type: vllm, urls: ['http://127.0.0.1:1']}";
        assertThat(last("grpo", vllm).correction()).isEqualTo(new CorrectionRecipe.Truncated(2));
        assertThat(List.of(last("grpo"), last("gspo", vllm), last("{type: grpo, correction: none}", vllm)))
                .extracting(PhaseRecipe::correction)
                .containsOnly(new CorrectionRecipe.None());
    }

    @Test
    void aLearnedRewardThatIsNotTrainedOnGetsNoKlPenalty() {
        Recipe logged = read("grpo", MODEL, "rewards.math=math", "phases.grpo.composer.weights={math: 1, quality: 0}");
        assertThat(List.of(logged.phases().get(0), last("sample", MODEL))).noneMatch(PhaseRecipe::usesReference);
    }

    @Test
    void aStoredRecipeWithoutTheCriticsKeysKeepsItsCritic() {
        Reinforcement ppo = (Reinforcement) last("ppo");
        assertThat(ppo.advantage()).isEqualTo(new GeneralizedAdvantage(1, 1, true, 0, "", true));
        assertThat(ppo.objective().valueBias()).isTrue();
        assertThat(ppo.objective().valueLearningRate()).isEqualTo(3e-4);

        String stored = new RecipeWriter(ShippedRecipe.REGISTRY)
                .write(read("ppo"))
                .replaceAll(" *value-(bias|learning-rate): .*\n", "");
        assertThat(new RecipeReader(ShippedRecipe.REGISTRY).read("recipe.yaml", stored, List.of()))
                .isEqualTo(read("{type: ppo, objective: {value-bias: false, value-learning-rate: 0}}"));
    }

    @Test
    void verdictsHaveTheFormOfTheJudgeInTraining() {
        Recipe recipe = read(
                "spct, unified-reward-think",
                "phases.spct.task={task: addition, judge: {type: judge, model: policy, question: Good, compares: true, verdict: {type: grade, to: 5}}}");
        assertThat(recipe.phases())
                .extracting(phase -> phase.rewards().get("right"))
                .containsOnly(new VerdictReward(new VerdictForm.Grade(1, 5), UnfinishedReasoning.ZERO));
        assertThat(last("sample, unified-reward-think", "rewards={right: {type: verdict, form: grade}}")
                        .rewards())
                .containsEntry("right", new VerdictReward(new VerdictForm.Grade(1, 10), UnfinishedReasoning.ZERO));
    }

    @Test
    void aPhaseTakesADatasetByItsPath() {
        assertThat(last("{type: sft, task: {path: a.jsonl, max-tokens: 9}}").task())
                .isInstanceOfSatisfying(
                        Dataset.class, data -> assertThat(data.maxTokens()).isEqualTo(9));
    }

    @Test
    void aPartEndsBeforeEachPhaseThatItsModelJudges() {
        Recipe recipe =
                read("sft, {type: rounds, times: 2, phases: [sample, {type: self-rewarding, steps: 9}]}", JUDGE);
        assertThat(recipe.parts())
                .extracting(part -> part.phases().get(0).name())
                .containsExactly("sft", "sample-1", "sample-2");
        assertThat(recipe.parts(step -> step == 200)).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({
        "ppo,1,1,''",
        "reinforce-plus-plus,1,1,''",
        "sample,1,0,''",
        "grpo,1,0,every group has equal rewards",
        "raft,0,0,''"
    })
    void hintsFitTheMethod(String method, double equal, double selected, String expected) {
        MetricsLine line = new MetricsLine(
                1, method, "policy", 0, Map.of("frac_reward_zero_std", equal, "selected_ratio", selected), List.of());
        List<String> hints = new Hints(read(method).phases(), List.of(), "")
                .next(line).stream().map(Warning::text).toList();
        assertThat(String.join("\n", hints).replaceAll(":.*", "")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"7,1", "8,0"})
    void fixedLengthCompletionsGetNoTruncationHint(int minTokens, int hints) {
        Recipe recipe = read("{type: grpo, sampler: {settings: {min-tokens: %d, max-tokens: 8}}}".formatted(minTokens));
        MetricsLine line = new MetricsLine(1, "grpo", "policy", 0, Map.of("completions/clipped_ratio", 1.0), List.of());
        assertThat(new Hints(recipe.phases(), List.of(), "").next(line)).hasSize(hints);
    }

    @Test
    void theDefaultWeightOfVasSuitsScaledValues() {
        assertThat(last("{type: sample, sampler: vas}"))
                .isEqualTo(last("{type: sample, sampler: {type: vas, beta: 30}}"));
    }

    @Test
    void directionalSkipsBlankCompletionsUnlessItsRunBeganWithThem() {
        Recipe recipe = read("directional");
        String stored = new RecipeWriter(ShippedRecipe.REGISTRY).write(recipe).replaceAll(",?\\s*skip-blank: true", "");
        Recipe resumed = new RecipeReader(ShippedRecipe.REGISTRY).read("recipe.yaml", stored, List.of());
        assertThat(List.of(recipe, resumed))
                .extracting(each -> ((Reinforcement) each.phases().get(0)).selector())
                .containsExactly(
                        new BestOfGroup(-1e300, true, List.of(), List.of()),
                        new BestOfGroup(-1e300, false, List.of(), List.of()));
    }

    @Test
    void selectingByTheBaldOfSharedHeadsGetsAHint() {
        String one = "{type: model, model: a}";
        String ensemble = "{type: ensemble, members: [%s, %s]}".formatted(one, one);

        assertThat(activeLearningHints(one))
                .singleElement()
                .asString()
                .startsWith("phase active selects pairs by bald, but the heads of one reward model (a) score them");
        assertThat(activeLearningHints(ensemble)).isEmpty();
        assertThat(activeLearningHints(one, "rewards.earlier=" + ensemble)).isEmpty();
        assertThat(activeLearningHints(one, "phases.active.task.sql=TABLE rollout_pairs"))
                .isEmpty();
    }

    private static List<String> activeLearningHints(String reward, String... overrides) {
        String text = """
            models: {a: &tiny {type: random-llama, alphabet: "0123456789+="}, policy: *tiny}
            task: {type: addition, prompt: "{a}+{b}="}
            rewards: {proxy: %s}
            evaluators: {}
            phases:
              - {type: reward-model, model: a, steps: 1, objective: {heads: 8}}
              - {type: score, model: policy, sampler: {settings: {max-tokens: 4}}}
              - {type: active-reward-model, name: active, model: a, steps: 1}
            """.formatted(reward);
        Recipe recipe = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"))
                .read("my.yaml", text, List.of(overrides));
        return new JudgePlan(recipe, new Storage(new Configuration()))
                .hints().stream().map(Warning::text).toList();
    }
}
