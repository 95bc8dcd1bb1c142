package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.driver.run.resolve.SamplerSpec;
import org.waggle.driver.table.RowSampling;
import org.waggle.driver.table.TableModel;

/** The samplers of {@code plugins/search} on a chat model, in training, evaluation and tables. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class SearchIT {
    private static final String LETTER = "{type: regex, pattern: '[a-m]', extent: part}";
    private static final String SETTINGS = "settings: {max-tokens: 6}";
    private static final String BIASED = "--allow-warnings=guided-sampling";

    private final VllmRuns runs;

    SearchIT(@TempDir Path folder) throws IOException {
        this.runs = VllmRuns.in(folder);
    }

    private static String sampler(String keys) {
        return "--set=phases.rl.sampler={%s, %s}".formatted(keys, SETTINGS);
    }

    @Test
    void oneParticleTrainsTheSameBitsAsPlainSampling() throws IOException {
        RunFiles plain = runs.trained("plain", sampler("type: plain"));

        RunFiles steered = runs.trained("steered", sampler("type: fk-steering, particles: 1"), BIASED);

        assertThat(VllmRuns.weights(steered, 3)).hasSameBinaryContentAs(VllmRuns.weights(plain, 3));
        for (String column : List.of("logp_sampled", "logp_policy", "entropy")) {
            assertThat(VllmRuns.values(steered, column)).isEqualTo(VllmRuns.values(plain, column));
        }
    }

    @Test
    void aSearchFollowsItsOwnChannelAndResumesBitwise() throws IOException {
        String[] options = {
            VllmRuns.LORA,
            BIASED,
            "--set=task.held-out=0.25",
            "--set=rewards={main: random, guide: {type: regex, pattern: '^ ', extent: part}}",
            "--set=phases.rl.composer={weights: {main: 1, guide: 0}}",
            sampler("type: fk-steering, particles: 48, every: 2, channel: guide"),
            "--set=evaluators={self: {type: search, channel: main, sampler: {type: adaptive-compute, n: 4, threshold: 2, prune-after: 2, %s}}}"
                    .formatted(SETTINGS),
            "--set=checkpoints={every: 1, keep-last: 3}"
        };
        RunFiles whole = runs.trained("whole", options);

        assertThat(whole.metrics().get(0).numbers())
                .containsEntry("reward/guide", 1.0)
                .containsKeys("cost/tokens", "cost/reward_calls");
        assertThat(whole.metrics().get(2).numbers()).containsEntry("eval/self/cost/candidates", 4.0);
        RunFiles cut = runs.trained("cut", options);
        cut.deleteCheckpoint(3);
        Waggle.Outcome resumed =
                Waggle.spark(SharedSpark.MASTER, "train", "--resume", cut.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out() + resumed.err()).contains("the policy gradient of phase rl is biased");
        runs.assertSameResult("cut", whole);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        type: fk-steering, particles: 65          | it decodes 65 sequences at once (must be at most the 64 slots
        type: label-beams, labels: [a], beams: 4  | it returns at most 1 completions of a prompt, but 2 are requested
        type: best-of-n, channel: nobody          | channel nobody (must be one of the rewards [random])
        type: best-of-n                           | the policy gradient of phase rl is biased
        type: labels, labels: [a, b, a]           | (must be distinct and not empty
        """)
    void checkRefusesASamplerThatDoesNotFit(String keys, String message) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, "check", runs.recipe(), sampler(keys));

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains(message).doesNotContain("\tat ");
    }

    @Test
    void aVerifierGuidesAnEvaluationOnlyIfItIsNamed() {
        String evaluator = "--set=evaluators={best: {type: search, sampler: {type: best-of-n, channel: '%s'}}}";
        BiFunction<String, String, Waggle.Outcome> check = (reward, channel) -> Waggle.spark(
                SharedSpark.MASTER, "check", runs.recipe(), "--set=rewards=" + reward, evaluator.formatted(channel));

        assertThat(check.apply("math", "").err()).contains("evaluators.best.sampler.channel", "pass@n as pass@1");
        assertThat(List.of(check.apply("math", "math"), check.apply("random", "")))
                .allSatisfy(
                        outcome -> assertThat(outcome.code()).as(outcome.err()).isZero());
    }

    @Test
    void aPolicyGradientOnLabelsNeedsNoPermission() {
        Waggle.Outcome outcome =
                Waggle.spark(SharedSpark.MASTER, "check", runs.recipe(), sampler("type: label-beams, labels: [a, b]"));

        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    @Test
    void greedyBestOfNIsRefusedBeforeSampling() {
        String greedy = "{type: best-of-n, settings: {temperature: 0}}";

        assertThat(List.of(
                        Waggle.spark(SharedSpark.MASTER, "check", runs.recipe(), "--set=phases.rl.sampler=" + greedy),
                        Waggle.run(
                                "generate", VllmRuns.MODEL.toString(), "a", "--sampler", greedy, "--reward", LETTER)))
                .allSatisfy(outcome -> assertThat(outcome.err()).contains("sampler: temperature 0 (must be > 0"));
    }

    @Test
    void evaluateReportsTheCostOfASearch() {
        String task = "{type: addition, max-operand: 9, held-out: 8}";
        Waggle.Outcome outcome = Waggle.spark(
                SharedSpark.MASTER,
                "evaluate",
                VllmRuns.MODEL.toString(),
                "--task",
                task,
                "--chat",
                "--samples=2",
                "--max-tokens=6",
                "--reward",
                LETTER,
                "--sampler={type: early-rejection, beams: 1, expansions: 40, after: 3}",
                "--sampler-reward",
                LETTER);

        assertThat(outcome.out())
                .as(outcome.err())
                .containsPattern("pass@1 +1.0000")
                .contains("cost/tokens", "cost/reward_calls");
    }

    @Test
    void aRowsSearchDependsOnItsPromptAlone() {
        TableModel model = TableModel.open(SharedSpark.session(), VllmRuns.MODEL.toString());
        Dataset<Row> rows = SharedSpark.session()
                .read()
                .json(runs.folder().resolve("chats.jsonl").toString());
        SamplerSpec spec = new SamplerSpec("sampler", "{type: vas, beta: 20, candidates: 8}", "reward", LETTER);
        Function<Dataset<Row>, List<String>> answers = table -> model.searched(
                        table, "prompt", "best", new SamplingSettings(1, 0, 1, 0, 4), RowSampling.one(1), spec)
                .sort("prompt")
                .select("best")
                .as(Encoders.STRING())
                .collectAsList();

        assertThat(answers.apply(rows.repartition(3)))
                .hasSize(8)
                .allMatch(text -> text.matches("(?s).*[a-m].*"))
                .isEqualTo(answers.apply(rows.coalesce(1)));
    }
}
