package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.observe.metrics.MetricsLine;

/** The validation loss in runs and in {@code waggle evaluate}. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class ValidationIT {
    private static final String RECIPE = """
    models:
      policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 16, intermediate-size: 32, layers: 1,
        heads: 2, key-value-heads: 1, max-positions: 32, rope-theta: 10000, tied-embeddings: true, init-std: 0.3}
    task: {path: %s, held-out: {type: files, path: %s}}
    engine: {lanes: 2}
    phases:
      - {type: %s, steps: 3, batch-size: 5, evaluate-every: 1,
        optimizer: {learning-rate: 0.01, schedule: {shape: constant, warm-up: 1}}}
    """;
    private static final String COMPLETION = "{\"prompt\": \"%d+1=\", \"completion\": \"%s\"}";
    private static final String PAIR = "{\"prompt\": \"%d+1=\", \"chosen\": \"%s\", \"rejected\": \"00\"}";

    @TempDir
    private Path folder;

    /** The first step has a learning rate of 0, so both runs evaluate the same weights. */
    @Test
    void itIsTheLossThatTrainingHasOnTheSameRows() throws IOException {
        Path first = rows(COMPLETION, 0);
        Path second = rows(COMPLETION, 5);
        MetricsLine trained = train("a", "sft", second, first).metrics().get(0);
        Files.writeString(
                second,
                "{\"prompt\": \"77+1=\"}\n" + COMPLETION.formatted(78, "1".repeat(40)),
                StandardOpenOption.APPEND);

        MetricsLine validated = train("b", "sft", first, second).metrics().get(0);

        for (String metric : List.of("loss", "entropy", "mean_token_accuracy")) {
            assertThat(number(validated, "eval/" + metric)).as(metric).isCloseTo(number(trained, metric), within(1e-5));
        }
        assertThat(number(validated, "eval/skipped")).isEqualTo(2);
        assertThat(validated.hints()).anyMatch(hint -> hint.startsWith("the validation loss skips 2 of"));
    }

    @Test
    void dpoTrainsTheSameWeightsAndComparesWithItsReference() throws IOException {
        Path first = rows(PAIR, 0);
        Path second = rows(PAIR, 5);
        RunFiles without = train("a", "dpo", first, second, "validation.loss=never");

        RunFiles run = train("b", "dpo", first, second, "validation={examples: 3, batch-size: 2}");

        assertThat(run.model(3)).isEqualTo(without.model(3));
        assertThat(without.metrics().get(2).numbers()).doesNotContainKey("eval/loss");
        assertThat(number(run.metrics().get(0), "eval/loss")).isCloseTo(Math.log(2), within(1e-6));
        assertThat(run.metrics().get(1).numbers()).doesNotContainKey("eval/final/loss");
        MetricsLine last = run.metrics().get(2);
        assertThat(number(last, "eval/rewards/margins")).isPositive();
        assertThat(number(last, "num_tokens"))
                .isPositive()
                .isEqualTo(3 * number(run.metrics().get(0), "num_tokens"));
        assertThat(evaluated(run.root().toString(), "--set", "engine.lanes=1", "--set", "validation.examples=0"))
                .isCloseTo(number(last, "eval/final/loss"), within(1e-9));
        assertThat(evaluated(
                        run.checkpoint(3).resolve("policy").toString(),
                        "--recipe",
                        folder.resolve("b.yaml").toString()))
                .isCloseTo(number(last, "eval/final/loss"), within(1e-6));
        assertThat(run.root().resolve("report.html")).content().contains("validation loss", "validation accuracy");
    }

    @Test
    void aRewardModelIsValidatedOnTheTaskOfItsPhase() throws IOException {
        Path first = rows(PAIR, 0);
        Path second = rows(PAIR, 5);
        RunFiles run = train(
                "a",
                "reward-model",
                first,
                second,
                "task={type: addition}",
                "phases[0].task={path: %s, held-out: {type: files, path: %s}}".formatted(first, second));
        Files.delete(second);

        MetricsLine last = run.metrics().get(2);

        assertThat(last.numbers()).containsKey("eval/rewards/accuracies").doesNotContainKey("eval/entropy");
        assertThat(evaluated(run.root().toString())).isCloseTo(number(last, "eval/loss"), within(1e-9));
    }

    /** Writes five rows whose completions differ in length. */
    private Path rows(String format, int from) throws IOException {
        return Files.write(
                folder.resolve(from + ".jsonl"),
                IntStream.range(from, from + 5)
                        .mapToObj(n -> format.formatted(n, "1".repeat(1 + n % 5)))
                        .toList());
    }

    private RunFiles train(String name, String method, Path training, Path heldOut, String... overrides)
            throws IOException {
        Path recipe = Files.writeString(folder.resolve(name + ".yaml"), RECIPE.formatted(training, heldOut, method));
        succeed(Stream.concat(
                Stream.of(
                        "train",
                        recipe.toString(),
                        "--run",
                        folder.resolve(name).toString()),
                Stream.of(overrides).flatMap(override -> Stream.of("--set", override))));
        return new RunFiles(folder.resolve(name));
    }

    private static double evaluated(String... arguments) throws IOException {
        return new ObjectMapper()
                .readTree(succeed(Stream.concat(Stream.of("evaluate", "--json"), Stream.of(arguments))))
                .requiredAt("/loss/mean")
                .asDouble();
    }

    private static String succeed(Stream<String> command) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, command.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private static double number(MetricsLine line, String name) {
        return line.number(name).orElseThrow();
    }
}
