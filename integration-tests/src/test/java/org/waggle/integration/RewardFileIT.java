package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --reward FILE.py} on conversations, with the README's function and one that takes strings. */
@Tag("slow")
class RewardFileIT {
    private static final String FUNCTIONS = """
            def concise(completions, target_length, **kwargs):
                return [-abs(len(c[0]["content"]) - n) for c, n in zip(completions, target_length)]

            def of_strings(completions, target_length):
                return [-abs(len(text) - n) for text, n in zip(completions, target_length)]
            """;
    private static final String ROW =
            "{\"prompt\": [{\"role\": \"user\", \"content\": \"Count to %d.\"}], \"target_length\": 100}";
    private static final String RECIPE = """
            models: {policy: '%s'}
            task: {path: '%s', held-out: 0}
            rewards:
              file: '%3$s'
              strings: {type: python, file: '%3$s', function: of_strings}
              trl: {type: trl, file: '%3$s', function: concise}
            engine: {lanes: 1, rollout-lanes: 1, shards: 1, precision: float32}
            phases: [{type: grpo, steps: 1, problems: 2, sampler: {settings: {max-tokens: 4}}}]
            """;

    @Test
    void bothConventionsScoreAlikeOnExecutorsAndResumeWithTheStoredCode(@TempDir Path folder) throws IOException {
        Path code = Files.writeString(folder.resolve("concise.py"), FUNCTIONS);
        Path data = Files.write(
                folder.resolve("chats.jsonl"),
                IntStream.range(0, 4).mapToObj(ROW::formatted).toList());
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), RECIPE.formatted(VllmRuns.MODEL, data, code));
        RunFiles run = Waggle.trained(recipe.toString(), folder.resolve("run"));
        Files.delete(code);

        Waggle.Outcome resumed =
                Waggle.spark("local-cluster[1,1,1024]", "train", "--resume=" + run.root(), "--steps=2");

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(run.metrics()).hasSize(2).allSatisfy(step -> {
            double expected = step.number("reward/trl").orElseThrow();
            // A function that got lists in place of strings would measure a length of 1.
            assertThat(expected).isGreaterThan(-99);
            assertThat(step.number("reward/file")).hasValue(expected);
            assertThat(step.number("reward/strings")).hasValue(expected);
        });
    }
}
