package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.Setting;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.recipe.ShippedRecipe;

/** Common settings reach the right recipe keys, whatever components a method has. */
class SettingTest {
    private static final String RECIPE =
            "{models: {policy: some/model}, task: {path: sums.jsonl, columns: {prompt: q, answer: a, chosen: c, rejected: r}}, rewards: math, phases: [%s]}";
    private static final RecipeReader READER =
            new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));

    private static String flag(String name, String value) {
        return Setting.named(name).orElseThrow().override("--" + name, value);
    }

    private static Map<String, String> keys(String phases, String... overrides) {
        return RecipeKeys.of(
                "my",
                new RecipeWriter(ShippedRecipe.REGISTRY)
                        .write(READER.read("my", RECIPE.formatted(phases), List.of(overrides))));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            grpo, max-steps, 7, phases.grpo.steps=7
            grpo, problems, 7, phases.grpo.problems=7
            sft, batch-size, 7, phases.sft.batch-size=7
            grpo, learning-rate, 0.5, phases.grpo.optimizer.learning-rate=0.5
            dpo, learning-rate, 0.5, phases.dpo.optimizer.learning-rate=0.5
            dapo, num-generations, 3, phases.dapo.allocator.group-size=3
            best-of-n, num-generations, 3, phases.best-of-n.allocator=3
            rso, temperature, 0.5, phases.rso.sampler.settings.temperature=0.5
            grpo, top-p, 0.5, phases.grpo.sampler.settings.top-p=0.5
            grpo, top-k, 5, phases.grpo.sampler.settings.top-k=5
            grpo, min-p, 0.5, phases.grpo.sampler.settings.min-p=0.5
            grpo, beta, 0.5, phases.grpo.objective.kl-coefficient=0.5
            ppo, beta, 0.5, phases.ppo.objective.policy.kl-coefficient=0.5
            simpo, beta, 0.5, phases.simpo.objective.beta=0.5
            orpo, beta, 0.5, phases.orpo.objective.odds-weight=0.5
            grpo, num-iterations, 2, phases.grpo.epochs=2
            sft, lr-scheduler-type, cosine, phases.sft.optimizer.schedule.shape=cosine
            sft, lr-scheduler-type, constant_with_warmup, phases.sft.optimizer.schedule.shape=constant
            sft, warmup-steps, 3, phases.sft.optimizer.schedule.warm-up=3
            sft, weight-decay, 0.5, phases.sft.optimizer.weight-decay=0.5
            sft, adam-beta1, 0.5, phases.sft.optimizer.beta1=0.5
            sft, adam-beta2, 0.5, phases.sft.optimizer.beta2=0.5
            sft, adam-epsilon, 0.5, phases.sft.optimizer.epsilon=0.5
            sft, max-grad-norm, 0.5, phases.sft.optimizer.clip-norm=0.5
            sft, warmup-steps, 0.1, phases.sft.optimizer.schedule.warm-up=0.1
            sft, lr-scheduler-type, constant, 'phases.sft.optimizer.schedule={shape: constant, warm-up: 0}'
            '{type: sft, optimizer: {schedule: {warm-up: 4}}}', lr-scheduler-type, constant, phases.sft.optimizer.schedule.shape=constant
            sft, num-train-epochs, 1.5, phases.sft.passes=1.5
            selm, num-train-epochs, 2, phases.selm.passes=2
            '{type: sft, steps: 7}', num-train-epochs, 2, 'phases=[{type: sft, passes: 2}]'
            sft, max-steps, -1, phases.sft.passes=3
            sft, dataloader-drop-last, true, phases.sft.last-batch=dropped
            sft, eval-strategy, epoch, phases.sft.evaluate-every=pass
            sft, save-strategy, no, checkpoints.every=never
            sft, save-steps, 0.25, checkpoints.every=0.25
            sft, metric-for-best-model, eval_held-out/pass@1, checkpoints.best=held-out/pass@1
            sft, greater-is-better, false, checkpoints.better=lower
            sft, load-best-model-at-end, true, checkpoints.result=best
            sft, early-stopping-patience, 2, phases.sft.early-stopping.patience=2
            sft, eval-steps, 3, phases.sft.evaluate-every=3
            sft, max-tokens, 9, evaluators.held-out.max-tokens=9
            sft, truncation-mode, keep_end, task.truncate=keep-end
            sft, max-length, 99, task.max-tokens=99
            sft, save-steps, 3, checkpoints.every=3
            sft, save-total-limit, 3, checkpoints.keep-last=3
            sft, gradient-checkpointing, false, engine.gradient-checkpointing=false
            sft, bf16, false, engine.precision=float32
            sft, report-to, tensorboard, trackers=[tensorboard]
            sft, seed, 3, seed=3
            sft, lora, true, models.policy.adapter=lora
            sft, lora, 4, 'models.policy.adapter={type: lora, rank: 4}'
            sft, lora, '{targets: all-linear}', models.policy.adapter=lora
            sft, lora, '{targets: query-value}', 'models.policy.adapter={type: lora, targets: [q_proj, v_proj]}'
            """)
    @Tag("slow")
    void aSettingEqualsItsRecipeKey(String method, String name, String value, String override) {
        assertThat(keys(method, flag(name, value)))
                .isEqualTo(keys(method, override))
                .isNotEqualTo(keys(method));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {type: sft, passes: -1} | Invalid passes: -1
            {type: sft, steps: -2} | or -1 to follow the rows
            {type: sft, evaluate-every: 1.5} | a fraction of the phase below 1, pass or never
            {type: sft, evaluate-every: epoch} | a fraction of the phase below 1, pass or never
            {type: sft, early-stopping: {patience: 1, metric: los}} | Invalid phases.sft.early-stopping.metric: los
            {type: sft, early-stopping: {patience: 1}, evaluate-every: never} | phase sft never evaluates
            """)
    void anInvalidLengthOrStoppingRuleIsRefused(String phase, String message) {
        assertThatThrownBy(() -> keys(phase)).hasMessageContaining(message);
    }

    @Test
    void stepsWinOverEpochs() {
        assertThat(keys("sft", flag("steps", "7"), flag("num-train-epochs", "2")))
                .containsEntry("phases.sft.steps", "7");
    }

    @Test
    void epsilonSetsBothBoundsUnlessTheUpperIsGiven() {
        assertThat(keys("grpo", flag("epsilon", "0.1"))).containsEntry("phases.grpo.objective.clip-high", "0.1");
        assertThat(keys("grpo", flag("epsilon-high", "0.3"), flag("epsilon", "0.1")))
                .containsEntry("phases.grpo.objective.clip-low", "0.1")
                .containsEntry("phases.grpo.objective.clip-high", "0.3");
    }

    @Test
    void aSettingReachesEveryPhaseAndYieldsOnlyToTheSameKey() {
        assertThat(keys(
                        "sft, dpo, grpo",
                        flag("steps", "3"),
                        flag("beta", "0.5"),
                        flag("max-tokens", "9"),
                        "phases.dpo.steps=5",
                        "phases.grpo.objective=clipped-weight"))
                .containsEntry("phases.sft.steps", "3")
                .containsEntry("phases.dpo.steps", "5")
                .containsEntry("phases.grpo.steps", "3")
                .containsEntry("phases.grpo.objective.kl-coefficient", "0.5")
                .containsEntry("phases.grpo.sampler.settings.max-tokens", "9")
                .containsEntry("evaluators.held-out.max-tokens", "9");
    }

    @Test
    void anInvalidOrIneffectiveSettingIsReportedByItsFlag() {
        assertThatThrownBy(() -> keys("sft", flag("top-p", "0.5")))
                .hasMessageStartingWith("Cannot apply --top-p 0.5: sft has no sampler.top-p");
        assertThatThrownBy(() -> keys("grpo", flag("top-p", "2"))).hasMessageContaining("--top-p 2");
    }

    @Test
    void defaultCompletionLengthsFitTheContext() {
        String model = "models.policy={type: random-llama, alphabet: ab, max-positions: 512}";

        assertThat(keys("grpo", model))
                .containsEntry("phases.grpo.sampler.settings.max-tokens", "256")
                .containsEntry("evaluators.held-out.max-tokens", "256");
        assertThat(keys("{type: grpo, sampler: {settings: {max-tokens: 400}}}", model))
                .containsEntry("phases.grpo.sampler.settings.max-tokens", "400");
        assertThat(keys("grpo")).containsEntry("evaluators.held-out.max-tokens", "512");
    }

    @Test
    void anotherEvaluationLengthIsAnotherRecipe() {
        assertThat(READER.readRaw("my", RECIPE.formatted("sft"), List.of(flag("max-tokens", "8"))))
                .isNotEqualTo(READER.readRaw("my", RECIPE.formatted("sft"), List.of(flag("max-tokens", "9"))));
    }
}
