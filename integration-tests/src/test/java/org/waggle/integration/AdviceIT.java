package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The defaults and the closing advice of SFT on a table of sums. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class AdviceIT {
    @TempDir
    private Path folder;

    private String[] command(int rows, String... more) throws IOException {
        return command("{\"prompt\": \"%d+%d=\", \"completion\": \"%d\"}", rows, more);
    }

    private String[] command(String row, int rows, String... more) throws IOException {
        Path data = Files.write(
                folder.resolve("sums.jsonl"),
                IntStream.range(0, rows)
                        .mapToObj(i -> row.formatted(i / 40, i % 40, i / 40 + i % 40))
                        .toList());
        Path tiny = folder.resolve("tiny");
        Path model = (Files.exists(tiny) ? new RunFiles(tiny) : TinyRun.copyTo(tiny))
                .checkpoint(7)
                .resolve("policy");
        Stream<String> own = Stream.of(
                "train", "--model=" + model, "--data=" + data, "--method=sft", "--run=" + folder.resolve("run"));
        return Stream.concat(own, Stream.of(more)).toArray(String[]::new);
    }

    private static String trained(String... command) {
        Waggle.Outcome outcome = Waggle.spark("local[2]", command);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private static String followed(String summary) {
        String line = summary.lines()
                .filter(each -> each.startsWith("  try "))
                .findFirst()
                .orElseThrow();
        return trained(line.substring(line.indexOf(" train ") + 1).split(" ", -1));
    }

    @Test
    void aStrictRunThatSawLittleSucceedsAndItsNextCommandFinishesThePass() throws IOException {
        String summary = trained(command(1600, "--steps=2", "--batch-size=64", "--warmup-steps=2", "--strict"));

        assertThat(summary)
                .contains(
                        "  result      ",
                        "  advice      the run saw only 128 of its 1,5",
                        "warming up in 2 of 2 updates");
        assertThat(followed(summary))
                .contains("resuming after step 2 of 24 steps")
                .doesNotContain("saw only");
    }

    @Test
    void anUndertrainedRunIsToldToTuneWhichFindsAHigherRate() throws IOException {
        String summary = trained(command(400, "--steps=10", "--learning-rate=1e-5"));

        assertThat(summary).contains("  advice      undertrained");
        assertThat(followed(summary)).contains("  tuned       learning-rate=4.5e-4, the best of 5 trials by eval/loss");
    }

    @Test
    void theReportOpensWithTheLossBeforeAndAfterAndBothModelsAnswers() throws IOException {
        trained(command(400, "--steps=2"));

        assertThat(folder.resolve("run/report.html"))
                .content()
                .containsSubsequence(
                        "Validation loss before", "Validation loss after", "Before training", "After sft", "<h2>Setup");
    }

    @Test
    void aRunOnDocumentsDoesNotSuggestOneOfThemAsAPrompt() throws IOException {
        String summary = trained(command("{\"text\": \"%d+%d=%d\"}", 400, "--steps=2"));

        assertThat(summary.lines().filter(line -> line.contains(" generate ")))
                .singleElement()
                .asString()
                .endsWith("/run 'YOUR PROMPT'");
    }

    /** Stating the defaults of release 0.2.0 stores the recipe that it did, but its user had not stated them. */
    @Test
    void aBegunRunKeepsTheLearningRateAndWarmUpOfItsRelease() throws IOException {
        trained(command(400, "--steps=2", "--learning-rate=2e-5", "--warmup-steps=10"));
        Files.delete(folder.resolve("run/given.yaml"));

        assertThat(trained(command(400, "--steps=2", "--resume=auto"))).contains("Already finished");
    }
}
