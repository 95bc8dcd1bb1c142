package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.observe.metrics.MetricsLine;

/** A language model learns to say yes to small digits and no to large ones, and then judges a policy by that. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class JudgesInWordsIT {
    private static final String RECIPE = """
            models:
              judge: &tiny {type: random-llama, alphabet: "0123456789+=?yesno", max-positions: 24, hidden-size: 64}
              policy: *tiny
            task: {type: addition, min-operand: 1, max-operand: 4, max-sum: 8, prompt: "{a}+{b}=", held-out: 3}
            rewards: {quality: %s}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            phases:
              - {type: sft, name: teach, model: judge, task: %s, steps: 60, batch-size: 64, optimizer: {learning-rate: 3e-3}}
              - {type: sft, name: warm-up, model: policy, steps: 20, batch-size: 32, optimizer: {learning-rate: 3e-3}}
              - {type: grpo, model: policy, steps: 2, problems: 4, failed-rewards: drop, sampler: {settings: {max-tokens: 3}}}
            """;

    @TempDir
    private static Path folder;

    private static Path run;

    private static String judge(Object model, String keys) {
        return "{type: judge, model: %s, question: '?', prompt: '{prompt}{completion}{question}', precision: float32, sampling: {max-tokens: 4}%s}"
                .formatted(model, keys);
    }

    @BeforeAll
    static void trainAJudgeAndThenThePolicyThatItJudges() throws IOException {
        String lines = IntStream.range(0, 900)
                .mapToObj(index -> "{\"prompt\": \"%d+%d=%d?\", \"completion\": \"%s\"}"
                        .formatted(1 + index % 9, 1 + index / 9 % 10 % 9, index / 90, index / 90 < 5 ? "yes" : "no"))
                .collect(Collectors.joining("\n"));
        Path taught = Files.writeString(folder.resolve("taught.jsonl"), lines);
        Path recipe = Files.writeString(folder.resolve("words.yaml"), RECIPE.formatted(judge("judge", ""), taught));
        run = folder.resolve("run");
        Waggle.Outcome outcome = Waggle.spark("local[2]", "train", recipe.toString(), "--run", run.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    private static Path model() {
        return run.resolve("checkpoints/step-000060/judge");
    }

    @Test
    void itSaysWhatItHasLearned() throws IOException {
        Path ranked = Files.writeString(folder.resolve("ranked.jsonl"), """
                {"prompt": "3+4=", "completions": ["8", "1", "6"], "right": [1]}
                {"prompt": "5+2=", "completions": ["3", "4", "9"], "right": [0, 1]}
                """);
        for (String keys : new String[] {"", ", votes: 5"}) {
            Waggle.Outcome outcome =
                    Waggle.run("evaluate", "--ranked", ranked.toString(), "--json", "--reward", judge(model(), keys));
            assertThat(outcome.code()).as(outcome.err()).isZero();
            assertThat(outcome.out()).contains("\"accuracy\" : 1.0");
        }
    }

    @Test
    void itsWordsAreInTheTableOfSamples() {
        Waggle.Outcome said = Waggle.spark("local[2]", "rollouts", run.toString(), """
                SELECT extra['judge/quality'] AS said, min(reward) AS least, max(reward) AS most FROM rollouts
                WHERE extra['judge/quality'] IN ('yes', 'no') GROUP BY said ORDER BY said""");
        assertThat(said.code()).as(said.err()).isZero();
        assertThat(said.out()).containsPattern("no\\W+0.0\\W+0.0\\W+yes\\W+1.0\\W+1.0");
    }

    @Test
    void aJudgeThatIsNotThereIsToldBeforeARunBegins() throws IOException {
        Waggle.Outcome untrained =
                Waggle.run("check", write(judge("policy", "")).toString(), "--set", "phases.warm-up.model=judge");
        assertThat(untrained.code()).isEqualTo(2);
        assertThat(untrained.err())
                .hasLineCount(1)
                .contains("Invalid rewards.quality.model: policy (must be trained by a phase before");
        assertThat(checked("runs/none"))
                .contains("Cannot read runs/none: there is no such folder")
                .contains("none.yaml line 5 (rewards.quality.model)");
        Waggle.Outcome values = Waggle.run(
                "check", write("{type: model, model: %s}".formatted(model())).toString());
        assertThat(values.err()).contains("it has no value head").hasLineCount(1);
    }

    /** The adapter learns to reject everything, between two phases in which the model scores the same answers. */
    @Test
    void aPolicyIsItsOwnJudgeAndReferenceAsEarlierPhasesLeftIt() throws IOException {
        Path answers = Files.writeString(
                folder.resolve("answers.jsonl"), "{\"prompt\": \"1+2=\", \"chosen\": \"3\", \"rejected\": \"4\"}");
        Path verdicts = Files.writeString(folder.resolve("verdicts.jsonl"), """
                {"prompt": "1+2=3?", "completion": "no"}
                {"prompt": "1+2=4?", "completion": "no"}
                """);
        Path recipe = Files.writeString(
                folder.resolve("self.yaml"), """
                models: {policy: {path: %s, adapter: lora}}
                task: {path: %s, held-out: 0}
                rewards: {own: %s}
                engine: {lanes: 1, rollout-lanes: 1, precision: float32}
                phases:
                  - {type: score, steps: 1, problems: 1}
                  - {type: sft, steps: 8, batch-size: 2, task: {path: %s, held-out: 0}, optimizer: {learning-rate: 5e-3, schedule: {warm-up: 0}}}
                  - {type: score, steps: 1, problems: 1}
                  - {type: dpo, steps: 1, batch-size: 1}
                """.formatted(model(), answers, judge("policy", ""), verdicts));

        List<MetricsLine> lines =
                Waggle.trained(recipe.toString(), folder.resolve("self")).metrics();

        assertThat(lines.get(0).number("reward/mean")).hasValue(1);
        assertThat(lines.get(9).number("reward/mean")).hasValue(0);
        assertThat(lines.get(10).number("loss")).hasValueCloseTo(Math.log(2), within(1e-6));
    }

    private static String checked(String model) throws IOException {
        Waggle.Outcome outcome = Waggle.run("check", write(judge(model, "")).toString());
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).hasLineCount(1);
        return outcome.err();
    }

    private static Path write(String reward) throws IOException {
        return Files.writeString(folder.resolve("none.yaml"), RECIPE.formatted(reward, folder.resolve("taught.jsonl")));
    }
}
