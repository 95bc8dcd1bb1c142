package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Json;

/** What a failing run saves, and how the command line resumes it with corrected code. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class FailedRunIT {

    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16, layers: 1}}
            task: {type: addition, min-operand: 1, max-operand: 20, max-sum: 20, prompt: "{a}+{b}=", held-out: 2}
            rewards: {own: {type: trl, file: '%s'}}
            evaluators: {}
            validation: {before-training: never}
            engine: {lanes: 1, rollout-lanes: 1, shards: 1, precision: float32}
            phases: [{type: grpo, steps: 3, problems: 2, sampler: {type: plain, settings: {max-tokens: 3}}}]
            """;
    private static final String REWARD = """
            import pathlib
            def reward(completion_ids, trainer_state, **columns):
                if trainer_state.global_step == %d:
                    %s
                return [sum(ids) if len(completion_ids) > 1 else 1 for ids in completion_ids]
            """;
    private static final String RAISE = "raise KeyError('planted')";

    private final Path folder;
    private final Path own;
    private final RunFiles run;

    FailedRunIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.own = folder.resolve("own.py");
        this.run = new RunFiles(folder.resolve("run"));
        Files.writeString(folder.resolve("recipe.yaml"), RECIPE.formatted(own));
    }

    @Test
    @Tag("slice")
    void aRewardCanBeCorrectedUntilTheRunEndsWithUndisturbedWeights() throws IOException {
        String[] options = {"--beta=0.1", "--set=phases.grpo.reference={type: periodic, every-steps: 1}"};
        RunFiles calm = undisturbed(options);

        Waggle.Outcome failed = train(run, 1, RAISE, options);
        assertThat(failed.code()).isEqualTo(2);
        assertThat(failed.err()).contains("KeyError", "checkpoint after step 1", "add --reward FILE.py");
        assertThat(run.root().resolve("report.html")).exists();

        Files.writeString(own, "def reward(solution): pass");
        assertThat(resume("--reward=" + own).err()).contains("Cannot call the reward own");
        assertThat(run.root().resolve("reward-code/replaced")).doesNotExist();

        Files.writeString(own, REWARD.formatted(2, RAISE));
        Waggle.Outcome later = resume("--reward=" + own);
        assertThat(later.out()).contains("rewards.own uses other code from step 2 on");
        assertThat(later.err()).contains("checkpoint after step 2");

        Path fixed = fixed();
        assertSucceeded(resume("--reward=" + fixed));
        assertSucceeded(resume("--reward=" + fixed));
        assertSameResult(calm, 3);
        assertThat(run.root().resolve("reward-code/replaced").toFile().list()).hasSize(2);

        Files.delete(fixed);
        assertSucceeded(resume("--steps=4"));
        assertThat(history("step")).containsExactly("1", "2", "3");
    }

    @Test
    void aFailedEvaluationIsRepeatedAndStillStopsItsPhaseEarly() throws IOException {
        String[] options = {
            "--set=phases=[{type: sft, steps: 3, batch-size: 2, evaluate-every: 1, early-stopping: {patience: 1}},"
                    + " {type: sft, steps: 1, batch-size: 2}]",
            "--set=evaluators={held: {type: greedy, max-tokens: 3}}",
            "--set=checkpoints.best=held/mean-score"
        };
        RunFiles calm = undisturbed(options);

        assertThat(train(run, 2, RAISE, options).err()).contains("KeyError", "checkpoint after step 2");
        assertSucceeded(Waggle.run("audit", run.root().toString()));
        assertThat(resume().err()).contains("KeyError", "checkpoint after step 2");

        assertThat(resume("--reward=" + fixed()).out()).contains("stops early after step 2");
        assertSameResult(calm, 3);
        assertThat(run.metrics().get(1).number("eval/held/mean-score")).hasValue(1);
    }

    @Test
    void trialsOnSeparateExecutorsAreAllScoredByTheCorrectedCode() throws IOException {
        String[] options = {
            "--tune={learning-rate: [1e-3, 3e-3]}", "--set=evaluators={held: {type: greedy, max-tokens: 3}}"
        };
        RunFiles calm = undisturbed(options);
        String inSecondTrial = "assert not pathlib.Path('%s').exists(); return [1e6] * len(completion_ids)"
                .formatted(run.root().resolve("trials/trial-2"));
        assertThat(train(run, 2, inSecondTrial, options).err()).contains("AssertionError");

        Waggle.Outcome resumed =
                Waggle.spark("local-cluster[2,1,1024]", "train", "--resume=" + run.root(), "--reward=" + fixed());

        assertSucceeded(resumed);
        assertThat(resumed.out()).contains("the trials begin again, because their code has changed");
        assertThat(trials(run)).isEqualTo(trials(calm));
        assertSameResult(calm, 3);
    }

    private static JsonNode trials(RunFiles files) throws IOException {
        return Json.parse(Files.readString(files.root().resolve("tuning.json"))).path("trials");
    }

    @Test
    void oneOfSeveralRewardsIsCorrectedForAllNodesOfASwarm() throws IOException {
        Path plain =
                Files.writeString(folder.resolve("plain.py"), "def reward(completions): return [0] * len(completions)");
        String[] options = {
            "--steps=2", "--set=nodes={a: {}, b: {}}", "--set=exchange=share", "--set=rewards.plain=" + plain
        };
        RunFiles calm = undisturbed(options);
        assertThat(train(run, 1, RAISE, options).err()).contains("checkpoint after step 1");

        assertThat(resume("--reward=" + fixed()).err()).contains("Cannot tell which of rewards.own, rewards.plain");
        assertThat(resume("--set=rewards.own=math").err()).contains("must be a .py file");
        assertThat(resume("--set=rewards.own.type=python").err()).contains("must stay of type trl");
        assertThat(resume("--set=rewards.more=" + fixed()).err()).contains("only Python code can be corrected");
        assertThat(resume("--set=rewards.plain=missing.py").err()).contains("missing.py", "no such file");
        Files.writeString(plain, "def reward(prompts): return [0] * len(prompts)");
        Waggle.Outcome resumed = resume("--set=rewards.own.file=" + fixed(), "--reward=" + plain);

        assertSucceeded(resumed);
        assertThat(resumed.out())
                .contains("nodes.b.rewards.plain uses other code from step 2")
                .doesNotContain("has changed");
        assertThat(run.model("b", 2)).isEqualTo(calm.model("b", 2));
        assertSucceeded(Waggle.run("audit", run.root().toString()));
    }

    @Test
    void aFailedSaveDoesNotHideTheFirstError() throws IOException {
        String block = "pathlib.Path('%s/checkpoints').touch(); ".formatted(run.root());

        Waggle.Outcome failed = train(run, 1, block + RAISE);

        assertThat(failed.code()).isEqualTo(2);
        assertThat(failed.err()).contains("KeyError", "before the first checkpoint");
        assertThat(failed.out()).contains("The last finished step could not be saved");
    }

    @Test
    void aReplacedDriverSavesNothing() throws IOException {
        String takeOver = "pathlib.Path('%s/lease/epoch-000002').touch(); ".formatted(run.root());

        Waggle.Outcome failed = train(run, 1, takeOver + RAISE);

        assertThat(failed.err()).contains("KeyError");
        assertThat(failed.out()).contains("another driver has taken it over");
        assertThat(run.root().resolve("checkpoints")).doesNotExist();
        assertThat(run.root().resolve("report.html")).doesNotExist();
    }

    @Test
    void aFailureBetweenTheUpdatesOfAStepSavesOnlyTheReport() throws IOException {
        // The first update of step 2 overflows the weights, and its second gradient is then not finite.
        Waggle.Outcome failed = train(
                run, 0, "return [0] * len(completion_ids)", "--learning-rate=3e38", "--set=phases.grpo.mini-batches=2");

        assertThat(failed.code()).as(failed.err()).isEqualTo(3);
        assertThat(run.steps()).containsExactly(1);
        assertThat(failed.out()).doesNotContain("could not be saved");
        assertThat(run.checkpoints()).isEmpty();
        assertThat(run.root().resolve("report.html")).exists();
    }

    private Path fixed() throws IOException {
        return Files.writeString(folder.resolve("fixed.py"), REWARD.formatted(0, "pass"));
    }

    private RunFiles undisturbed(String... options) throws IOException {
        RunFiles calm = new RunFiles(folder.resolve("calm"));
        assertSucceeded(train(calm, 0, "pass", options));
        return calm;
    }

    /** Trains with a reward that runs a statement once some steps have finished. */
    private Waggle.Outcome train(RunFiles target, int finished, String statement, String... options)
            throws IOException {
        Files.writeString(own, REWARD.formatted(finished, statement));
        return command(Stream.of("train", folder.resolve("recipe.yaml").toString(), "--run=" + target.root()), options);
    }

    private Waggle.Outcome resume(String... options) {
        return command(Stream.of("train", "--resume=" + run.root()), options);
    }

    private static Waggle.Outcome command(Stream<String> words, String... options) {
        return Waggle.spark(
                SharedSpark.MASTER, Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    }

    private List<String> history(String field) throws IOException {
        return Json.parse(Files.readString(run.root().resolve("reward-code/history.json")))
                .findValuesAsText(field);
    }

    private void assertSameResult(RunFiles calm, int step) throws IOException {
        assertThat(run.model(step)).isEqualTo(calm.model(step));
        assertThat(run.ledger()).isEqualTo(calm.ledger());
        assertThat(run.checkpoints()).isEqualTo(calm.checkpoints());
        assertSucceeded(Waggle.run("audit", run.root().toString()));
    }

    private static void assertSucceeded(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.out() + outcome.err()).isZero();
    }
}
