package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.integration.RunFiles.floats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.driver.observe.metrics.MetricsLine;

/**
 * Runs that the builds of earlier releases made and stopped. They are never edited: a release adds its own with
 * {@code integration-tests/make-released-runs.sh}, and this test finds them.
 */
@ExtendWith(SharedSpark.class)
@Tag("slow")
@Tag("slice")
class ReleasedRunsIT {
    private static final Path RELEASED = Path.of("src/test/resources/released");
    private static final String MADE_IN = "/tmp/waggle-release";
    private static final String LORA = "cba419e4-lora";
    private static final String LORA_MADE_IN = "/tmp/released-lora";

    /** The share of the weights' movement that rounding may explain. */
    private static final double ROUNDING = 0.01;

    @TempDir
    Path folder;

    static List<String> stoppedRuns() throws IOException {
        return stored("in-.*");
    }

    static List<String> tunedRuns() throws IOException {
        return stored("among-trials");
    }

    static List<String> series() throws IOException {
        return stored("series");
    }

    @ParameterizedTest
    @MethodSource("stoppedRuns")
    void aStoppedRunEndsAsItDidInItsReleaseAndKeepsItsHistory(String name) throws IOException {
        RunFiles run = new RunFiles(copyWithInputs(name));
        Path start = lastWeights(new RunFiles(RELEASED.resolve(name)));
        String recipe = Files.readString(run.root().resolve("recipe.yaml"));
        List<MetricsLine> metrics = run.metrics();
        List<String> rollouts = Files.exists(run.root().resolve("rollouts")) ? run.rollouts() : List.of();

        succeed("train", "--resume", run.root().toString());

        assertEndsAs(run.root().resolveSibling("finished"), run, start);
        assertThat(run.root().resolve("recipe.yaml")).content().startsWith("format: 1\n");
        assertThat(run.root().resolve("recipe.original.yaml")).hasContent(recipe);
        assertThat(run.metrics()).startsWith(metrics.toArray(MetricsLine[]::new));
        assertThat(run.rollouts()).containsAll(rollouts);
        assertEveryRolloutCanBeQueried(run);
        assertAuditAndReportSucceed(run);
    }

    /**
     * A restarted job reads its recipe again, and this version's defaults must not take the place of the run's. A
     * stated default makes it another text than the one that the run has stored.
     */
    @ParameterizedTest
    @MethodSource("stoppedRuns")
    void aJobThatIsStartedAgainWithItsRecipeKeepsTheDefaultsOfItsRelease(String name) throws IOException {
        Path run = copyWithInputs(name);

        succeed("train", run.resolveSibling("recipe.yaml").toString(), "--seed=1", "--resume=auto", "--run=" + run);

        assertEndsAs(
                run.resolveSibling("finished"), new RunFiles(run), lastWeights(new RunFiles(RELEASED.resolve(name))));
    }

    @ParameterizedTest
    @MethodSource("tunedRuns")
    void aTunedRunEndsAsItDidInItsReleaseWithoutRepeatingWhatItsTrialsShare(String name) throws IOException {
        Path run = copyWithInputs(name);

        String printed = succeed("train", "--resume", run.toString());

        assertEndsAs(run.resolveSibling("finished"), new RunFiles(run), RELEASED.resolve("model/model.safetensors"));
        assertThat(printed).contains("tuning chose").doesNotContainPattern("step \\d+/\\d+ sft");
        assertAuditAndReportSucceed(new RunFiles(run));
    }

    @Test
    void readingARunChangesNoRecipeAndALaterFormatIsRefused() throws IOException {
        Path run = copyWithInputs("02a8374f/in-grpo");
        String recipe = Files.readString(run.resolve("recipe.yaml"));

        succeed("check", run.resolve("recipe.yaml").toString());
        assertAuditAndReportSucceed(new RunFiles(run));
        assertThat(run.resolve("recipe.yaml")).hasContent(recipe);

        Files.writeString(run.resolve("recipe.yaml"), "format: 99\n" + recipe);
        for (Waggle.Outcome refused : List.of(
                Waggle.spark(SharedSpark.MASTER, "train", "--resume", run.toString()),
                Waggle.run("generate", run.toString(), "1+1="),
                Waggle.run("report", run.toString()))) {
            assertThat(refused.code()).isEqualTo(2);
            assertThat(refused.err()).contains("a later release of Waggle wrote it, in format 99", "upgrade Waggle");
        }
    }

    @ParameterizedTest
    @MethodSource("series")
    void aSeriesTrainsOnTheNextDayAsItsReleaseDid(String name) throws IOException {
        Path series = copyWithInputs(name);
        String recipe = series.resolveSibling("series.yaml").toString();
        RunFiles first = new RunFiles(series.resolve("runs/000001"));
        restoreModificationTimes(first);

        succeed("scheduled", recipe, "--series", series.toString(), "--always-zero");

        assertThat(json(series.resolve("outcome.json")).path("new_rows").asInt())
                .isEqualTo(50);
        RunFiles second = new RunFiles(series.resolve("runs/000002"));
        assertEndsAs(series.resolveSibling("continued"), second, lastWeights(first));
        assertAuditAndReportSucceed(first);
        assertAuditAndReportSucceed(second);
    }

    /** Those releases skipped a partition that was rewritten. */
    @ParameterizedTest
    @MethodSource("series")
    void aSeriesTakesTheNewRowsOfACompactedPartition(String name) throws IOException {
        Path series = copyWithInputs(name);
        Path read = folder.resolve("sums/day=1/rows.jsonl");
        Files.writeString(
                read.resolveSibling("compacted.jsonl"),
                "{\"answer\": \"77\", \"prompt\": \"70+7=\"}\n" + Files.readString(read));
        Files.delete(read);

        succeed("scheduled", series.resolveSibling("series.yaml").toString(), "--series=" + series, "--always-zero");

        assertThat(json(series.resolve("outcome.json")).path("new_rows").asInt())
                .isEqualTo(51);
    }

    /** That release merged the adapter into its base. It has a run for each engine path, after step 2 of 4. */
    @ParameterizedTest
    @CsvSource({"llama, old.yaml", "gpt2, run/recipe.yaml"})
    void aLoraRunResumesToTheAdapterThatTheReleaseTrained(String model, String recipe) throws IOException {
        Path copy = copy(LORA).resolve(model);
        RunFiles run = new RunFiles(copy.resolve("run"));

        String printed = succeed(
                "train",
                copy.resolve(recipe).toString(),
                "--resume",
                "auto",
                "--run",
                run.root().toString());

        assertThat(printed).contains("the last 2 of 4 steps");
        // A step moves a weight by up to the learning rate, 1e-2.
        assertThat(floats(run.adapter(4)))
                .containsExactly(floats(copy.resolve("adapter-step-4.safetensors")), within(1e-5f));
    }

    /** Returns the release's result on a CPU like this one, which matters only in bfloat16. */
    private static Path onThisCpu(Path result) throws IOException {
        Path other = result.resolveSibling(result.getFileName() + "-without-instructions");
        return Files.exists(other)
                        && !Files.readString(Path.of("/proc/cpuinfo")).contains("bf16")
                ? other
                : result;
    }

    /** Compares a run with the metrics and weights that the release reached, from the weights in {@code start}. */
    private static void assertEndsAs(Path result, RunFiles run, Path start) throws IOException {
        Path released = onThisCpu(result);
        float[] expected = floats(released.resolve("model.safetensors"));
        double movement = distance(floats(start), expected);
        assertThat(distance(floats(lastWeights(run)), expected))
                .as("the distance from the release's weights, which moved by %s", movement)
                .isLessThan(ROUNDING * movement);

        RunFiles reference = new RunFiles(released);
        assertThat(run.steps()).isEqualTo(reference.steps());
        // The weights do not show which rows are held out, or how they are evaluated.
        MetricsLine last = lastOf(run.metrics());
        assertThat(lastOf(reference.metrics()).numbers().entrySet())
                .filteredOn(metric -> metric.getKey().startsWith("eval/"))
                .isNotEmpty()
                .allSatisfy(metric ->
                        assertThat(last.numbers().get(metric.getKey())).isCloseTo(metric.getValue(), within(1e-4)));
    }

    /** The table has files of two versions, and the hash reads each of their columns. */
    private static void assertEveryRolloutCanBeQueried(RunFiles run) {
        long sampled = run.metrics().stream()
                .mapToLong(line -> (long) line.number("completions/count").orElse(0))
                .sum();
        String query = "SELECT concat(count(DISTINCT md5(to_json(struct(*)))), ' completions') FROM rollouts";

        assertThat(succeed("rollouts", run.root().toString(), query)).containsPattern("\\b" + sampled + " completions");
    }

    private static void assertAuditAndReportSucceed(RunFiles run) throws IOException {
        Waggle.Outcome audit = Waggle.run("audit", run.root().toString());
        assertThat(audit.code()).as(audit.out() + audit.err()).isZero();

        Path report = run.root().resolve("report.html");
        Files.deleteIfExists(report);
        Waggle.Outcome written = Waggle.run("report", run.root().toString());
        assertThat(written.code()).as(written.err()).isZero();
        assertThat(report).content().contains("sft", "grpo");
    }

    private static String succeed(String... arguments) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, arguments);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    /** Copies the model, the data and the folder of a release, and returns the copy of {@code COMMIT/RUN}. */
    private Path copyWithInputs(String name) throws IOException {
        copy("model");
        copy("chat-model");
        copy("sums");
        copy(Path.of(name).getName(0).toString());
        return folder.resolve(name);
    }

    /** Copies a stored folder, as if it had been made here. Checkpoints stay as they are, for their checksums. */
    private Path copy(String name) throws IOException {
        Path copy =
                RunFiles.copyOf(RELEASED.resolve(name), folder.resolve(name)).root();
        try (Stream<Path> files = Files.walk(copy)) {
            for (Path file : files.filter(this::mayHoldPaths).toList()) {
                Files.writeString(
                        file,
                        Files.readString(file)
                                .replace(MADE_IN, folder.toString())
                                .replace(LORA_MADE_IN, folder.resolve(LORA).toString()));
            }
        }
        return copy;
    }

    /** A series knows the files that it has read by their times, which Git does not keep. */
    private static void restoreModificationTimes(RunFiles run) throws IOException {
        for (JsonNode source : json(run.root().resolve("data/manifest.json")).path("sources")) {
            Files.setLastModifiedTime(
                    Path.of(URI.create(source.path("path").asText())),
                    FileTime.fromMillis(source.path("modified").asLong()));
        }
    }

    private static JsonNode json(Path file) throws IOException {
        return new ObjectMapper().readTree(file.toFile());
    }

    private boolean mayHoldPaths(Path file) {
        String path = folder.relativize(file).toString();
        return (path.endsWith(".yaml") || path.endsWith(".json")) && !path.contains("/checkpoints/");
    }

    /** Returns {@code COMMIT/RUN} for each stored run whose name matches. */
    private static List<String> stored(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(RELEASED, 2)) {
            return files.map(file -> RELEASED.relativize(file).toString())
                    .filter(name -> name.matches("\\w+/" + pattern))
                    .sorted()
                    .toList();
        }
    }

    private static Path lastWeights(RunFiles run) {
        return run.checkpoint(lastOf(run.checkpoints())).resolve("policy/model.safetensors");
    }

    private static <T> T lastOf(List<T> list) {
        return list.get(list.size() - 1);
    }

    private static double distance(float[] from, float[] to) {
        assertThat(from).hasSameSizeAs(to);
        return Math.sqrt(IntStream.range(0, from.length)
                .mapToDouble(i -> Math.pow(from[i] - to[i], 2))
                .sum());
    }
}
