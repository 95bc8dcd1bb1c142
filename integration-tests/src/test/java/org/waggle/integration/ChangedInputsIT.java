package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.observe.status.LatestAttempt;

/** What {@code train --resume auto} says when the files of a run have changed. */
@Tag("slow")
class ChangedInputsIT {
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16}}
            task: {type: dataset, path: '%1$s/data', held-out: {type: files, path: '%1$s/test.jsonl'}}
            rewards:
              plain: {type: python, file: '%1$s/plain.py'}
              stored: {type: trl, file: '%1$s/own.py', function: reward}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            phases: [{type: sft, steps: 1, batch-size: 2}]
            """;
    private static final String REWARD = "def reward(completions, **columns):\n    return [%d] * len(completions)\n";

    @TempDir
    private Path folder;

    @Test
    void resumingNamesWhatHasChangedAndIsSilentAboutRowsThatOnlyMoved() throws IOException {
        Files.createDirectories(folder.resolve("data"));
        Files.writeString(folder.resolve("recipe.yaml"), RECIPE.formatted(folder));
        Files.writeString(folder.resolve("own.py"), REWARD.formatted(0));
        Files.writeString(folder.resolve("plain.py"), REWARD.formatted(0));
        Files.write(folder.resolve("data/a.jsonl"), sums(0, 6));
        Files.write(folder.resolve("test.jsonl"), sums(6, 8));
        assertThat(changes()).isEmpty();

        Files.write(folder.resolve("data/a.jsonl"), sums(3, 6));
        Files.write(folder.resolve("data/b.jsonl"), sums(0, 3));
        assertThat(changes()).isEmpty();

        Files.write(folder.resolve("test.jsonl"), sums(7, 9));
        Files.writeString(folder.resolve("own.py"), REWARD.formatted(1));
        Files.writeString(folder.resolve("plain.py"), REWARD.formatted(1));
        Waggle.Outcome finished = restart();
        assertThat(finished.code()).isEqualTo(2);
        assertThat(finished.err())
                .contains("has finished with other data or code", "test.jsonl has changed", "own.py or a module");
        assertThat(restart("--allow-warnings=changed-data-ignored,changed-code-ignored")
                        .code())
                .isZero();

        interrupt();
        assertThat(changes())
                .satisfiesExactly(
                        data -> assertThat(data)
                                .startsWith("hint: data %s has changed since".formatted(folder.resolve("test.jsonl")))
                                .contains("as many rows, but other ones. Resuming continues with the stored rows"),
                        plain -> assertThat(plain).contains("plain.py or a module", "the run uses its stored copy"),
                        stored -> assertThat(stored).contains("own.py or a module", "the run uses its stored copy"));
        assertThat(folder.resolve("run/warnings.jsonl")).content().contains("changed-data-ignored");

        Waggle.Outcome undecided = resume("--reward=" + folder.resolve("own.py"));
        assertThat(undecided.code()).isEqualTo(2);
        assertThat(undecided.err())
                .contains("plain.py or a module", "--allow-warnings changed-code-ignored")
                .doesNotContain("own.py");
        assertThat(resume("--allow-warnings=changed-code-ignored").code()).isZero();

        Files.writeString(folder.resolve("data/b.jsonl"), "{broken");
        interrupt();
        assertThat(changes().findFirst().orElseThrow()).contains("may have changed, and cannot be read now", "b.jsonl");
    }

    @Test
    void rowsThatEarlierRulesStoredHaveChangedOnlyIfTheirNumberHas() throws IOException {
        Files.createDirectories(folder.resolve("data"));
        Files.writeString(folder.resolve("recipe.yaml"), RECIPE.formatted(folder));
        Files.writeString(folder.resolve("own.py"), REWARD.formatted(0));
        Files.writeString(folder.resolve("plain.py"), REWARD.formatted(0));
        Files.write(folder.resolve("data/a.jsonl"), sums(0, 6));
        Files.write(folder.resolve("test.jsonl"), sums(6, 8));
        assertThat(changes()).isEmpty();
        Path manifest = folder.resolve("run/data/manifest.json");
        Files.writeString(manifest, Files.readString(manifest).replaceFirst("\"version\" ?: ?\\d+", "\"version\": 2"));

        // These rows stand for the same ones as other rules would write them.
        Files.write(folder.resolve("data/a.jsonl"), sums(10, 16));
        assertThat(changes()).singleElement().asString().contains("an earlier release stored its rows by other rules");

        Files.write(folder.resolve("data/a.jsonl"), sums(0, 5));
        assertThat(restart().err()).contains("has finished with other data", "5 usable rows instead of 6");
    }

    private static List<String> sums(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(n -> "{\"prompt\": \"%d+0=\", \"completion\": \"%d\"}".formatted(n, n))
                .toList();
    }

    private Waggle.Outcome resume(String option) {
        return Waggle.spark("local[1]", "train", "--resume=" + folder.resolve("run"), option);
    }

    /** Leaves the run as a driver does that is killed before its first checkpoint. */
    private void interrupt() throws IOException {
        Files.move(
                folder.resolve("run/checkpoints"),
                Files.createTempDirectory(folder, "lost").resolve("all"));
        Path attempt = folder.resolve("run/" + LatestAttempt.FILE);
        Files.writeString(attempt, Files.readString(attempt).replace("finished", "running"));
    }

    private Waggle.Outcome restart(String... options) {
        Stream<String> command =
                Stream.of("train", folder + "/recipe.yaml", "--resume=auto", "--run=" + folder.resolve("run"));
        return Waggle.spark(
                "local[1]", Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private Stream<String> changes() {
        Waggle.Outcome outcome = restart();
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out().lines().filter(line -> line.matches("(hint|note): .*changed.*"));
    }
}
