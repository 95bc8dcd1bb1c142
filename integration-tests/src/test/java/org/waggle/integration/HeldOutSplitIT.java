package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.driver.dataset.format.Fingerprint;

/** The size of a small dataset's held-out split. */
@Tag("slow")
class HeldOutSplitIT {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            24 | 1 | auto | 24 rows: 22 to train on, 2 held out
            12 | 2 | auto | 24 rows: 24 to train on, 0 held out
            12 | 1 | 4    | 12 rows: 8 to train on, 4 held out
            12 | 2 | 1    | 24 rows: 22 to train on, 2 held out
            """)
    void wholePromptsAreHeldOutInTheRequestedAmount(int prompts, int answers, String heldOut, String counts)
            throws IOException {
        Waggle.Outcome outcome = check(prompts, answers, heldOut);

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out()).contains(counts);
    }

    @Test
    void aCountThatLeavesNothingToTrainOnIsRefused() throws IOException {
        Waggle.Outcome outcome = check(12, 1, "50");

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains("0 to train on, 12 held out", "lower task.held-out");
    }

    /** Checks a recipe whose prompts all hash above the default fraction. */
    private Waggle.Outcome check(int prompts, int answers, String heldOut) throws IOException {
        List<String> rows = IntStream.range(0, 100)
                .mapToObj(i -> "%d+%d=".formatted(i / 10, i % 10))
                .filter(prompt -> Fingerprint.question(prompt).share() >= 0.05)
                .limit(prompts)
                .flatMap(prompt -> IntStream.range(0, answers)
                        .mapToObj(answer -> "{\"prompt\": \"%s\", \"answer\": %d}".formatted(prompt, answer)))
                .toList();
        String task = "task: {path: '%s', max-tokens: 9, held-out: %s}\n\n"
                .formatted(Files.write(folder.resolve("sums.jsonl"), rows), heldOut);
        Path recipe = Path.of(Waggle.tiny(folder));
        Files.writeString(
                recipe, Files.readString(recipe).replaceFirst("(?s)task:.*?\n\n", Matcher.quoteReplacement(task)));
        return Waggle.spark("local[2]", "check", recipe.toString());
    }
}
