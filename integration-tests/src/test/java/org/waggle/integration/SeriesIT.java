package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.integration.component.Faults;

/** A recipe that is started again and again, as by cron, while data come. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class SeriesIT {
    private static final int BETTER = 0;
    private static final int NO_BETTER = 10;
    private static final int NOTHING = 99;
    private static final Instant FIRST_DAY = Instant.parse("2026-01-01T00:00:00Z");

    /** Breaks any model. */
    private static final String[] HARMFUL = {
        "--set", "phases.warm-up.optimizer.learning-rate=3", "--set", "phases.grpo.optimizer.learning-rate=3"
    };

    @TempDir
    private Path folder;

    private String recipe = "";

    @BeforeEach
    void write() throws IOException {
        String text = Files.readString(Path.of(Waggle.tiny(folder)))
                .replaceFirst("(?s)task:.*?\n\n", """
                        task:
                          type: dataset
                          path: %s
                          format: jsonl
                          columns: {prompt: q, answer: a}
                          extract: {}
                          held-out: {type: share, share: 0.2}
                          max-tokens: 9
                          too-long: drop
                          invalid: refuse

                        """.formatted(folder.resolve("data")))
                .replace("scheduled: none", """
                        scheduled:
                          type: series
                          new-data: {type: modified, settle-minutes: 0}
                          min-problems: 20
                          start: promoted
                          metric: held-out/pass@1
                          tolerance: 0
                          max-minutes: 0
                          keep-runs: 2
                        """);
        recipe = Files.writeString(folder.resolve("nightly.yaml"), text).toString();
    }

    private Path series() {
        return folder.resolve("series");
    }

    private RunFiles run(int number) {
        return new RunFiles(series().resolve("runs/%06d".formatted(number)));
    }

    private Waggle.Outcome night(String... more) {
        return Waggle.spark("local[2]", command(more));
    }

    private String[] command(String... more) {
        return Stream.concat(Stream.of("scheduled", recipe, "--series", series().toString()), Arrays.stream(more))
                .toArray(String[]::new);
    }

    /** Sums that no other day has. */
    private void arrive(int day) throws IOException {
        String text = IntStream.range(0, 100)
                .mapToObj(i ->
                        "{\"q\": \"%d%d+%d=\", \"a\": %d}".formatted(day, i / 10, i % 10, day * 10 + i / 10 + i % 10))
                .collect(Collectors.joining("\n", "", "\n"));
        arrive("day%d.jsonl".formatted(day), day, text);
    }

    private void arrive(String name, int day, String text) throws IOException {
        Path file = Files.writeString(
                Files.createDirectories(folder.resolve("data")).resolve(name), text);
        Files.setLastModifiedTime(file, FileTime.from(FIRST_DAY.plusSeconds(86400L * day)));
    }

    private int newRows(int number) throws IOException {
        return json(run(number).root().resolve("outcome.json")).path("new_rows").asInt();
    }

    private static JsonNode json(Path file) throws IOException {
        return new ObjectMapper().readTree(file.toFile());
    }

    private void assertOutcomeRepeats(int run, String key) throws IOException {
        double kept = json(run(run).root().resolve("outcome.json")).path(key).asDouble();
        JsonNode outcome = json(series().resolve("outcome.json"));
        assertThat(kept)
                .isPositive()
                .isEqualTo(outcome.path("score").asDouble())
                .isEqualTo(outcome.path("baseline").asDouble());
    }

    private int promoted() throws IOException {
        return json(series().resolve("promoted.json")).path("run").asInt();
    }

    private static void assertEnds(Waggle.Outcome outcome, int code, String says) {
        assertThat(outcome.code()).as(outcome.err() + outcome.out()).isEqualTo(code);
        assertThat(outcome.out().lines()).as(outcome.err()).last().asString().startsWith(says);
    }

    /** Stating the defaults of release 0.2.0 stores the recipe that it did. Its series had no given.yaml. */
    @Test
    void aBegunSeriesKeepsTheLearningRateAndWarmUpOfItsRelease() throws IOException {
        String model = "--set=models.policy="
                + TinyRun.copyTo(folder.resolve("tiny")).checkpoint(7).resolve("policy");
        String phases = "--set=phases=[{type: sft, steps: 2, batch-size: 8}]";
        arrive(1);
        night(model, phases, "--set=phases.sft.optimizer={learning-rate: 2e-5, schedule: {warm-up: 10}}");
        Files.delete(run(1).root().resolve("given.yaml"));
        arrive(2);
        night(model, phases);
        Path other = folder.resolve("other");
        Waggle.spark("local[2]", "scheduled", recipe, "--series=" + other, model, phases);

        assertThat(run(2).root().resolve("recipe.yaml")).content().contains("learning-rate: 0.00002", "warm-up: 10");
        assertThat(other.resolve("runs/000001/recipe.yaml"))
                .content()
                .contains("learning-rate: 0.00045", "warm-up: up to 10");
    }

    @Test
    void aKeyThatIsRemovedFromASeriesReturnsToItsDefault() throws IOException {
        String phases = "--set=phases=[{type: sft, steps: 2, batch-size: 8}]";
        arrive(1);
        night(phases, "--set=phases.sft.optimizer.weight-decay=0.25");
        arrive(2);
        night(phases);

        assertThat(run(1).root().resolve("recipe.yaml")).content().contains("weight-decay: 0.25\n");
        assertThat(run(2).root().resolve("recipe.yaml")).content().contains("weight-decay: 0\n", "seed: 2\n");
    }

    @Test
    void aSeriesCannotBeTuned() throws IOException {
        arrive(1);

        assertThat(night("--set=tuning=halving").err()).contains("tune once with train");
        assertThat(run(1).root()).doesNotExist();
    }

    /** Of files, as if they were a table's: a day's rows are taken when another day has begun. */
    @Test
    void aTableTellsItsNewRowsByAColumn() throws IOException {
        String query =
                "SELECT q, CAST(a AS STRING) a, input_file_name() day FROM json.`%s`".formatted(folder.resolve("data"));
        String[] table = {
            "--set",
            "task={type: table, sql: \"%s\", columns: {prompt: q, answer: a}}".formatted(query),
            "--set",
            "scheduled.new-data={type: column, name: day}"
        };
        arrive(1);
        assertEnds(night(table), NOTHING, "nothing to do: no row was added since the beginning");

        arrive(2);
        assertEnds(night(table), BETTER, "no worse: runs/000001 after step 7");
        JsonNode counts = json(run(1).root().resolve("data/manifest.json")).path("counts");
        assertThat(counts.path("TRAIN").asInt() + counts.path("HELD_OUT").asInt())
                .isEqualTo(100);

        arrive(3);
        arrive(4);
        arrive(5);
        arrive(0);
        night(table);
        assertThat(newRows(2)).as("the late day 0, and days 2 to 4").isEqualTo(400);

        night(table[0], table[1], "--set", "scheduled.new-data={type: modified}");
        assertThat(json(series().resolve("outcome.json")).path("run").asInt()).isEqualTo(3);
    }

    /** The model below the adapter is the reference in each of them. */
    @Test
    void anAdapterIsTrainedOnFromNightToNight() throws IOException {
        arrive(1);
        assertEnds(night(), BETTER, "better: runs/000001 after step 7");
        Path whole = Files.move(run(1).checkpoint(7).resolve("policy"), folder.resolve("whole"));
        String[] adapted = {
            "--series",
            folder.resolve("adapted").toString(),
            "--set",
            "models.policy={type: pretrained, path: \"%s\", prompts: plain, adapter: {type: lora, rank: 2, alpha: 4, targets: [q_proj]}}"
                    .formatted(whole),
            "--set",
            "phases.grpo.reference=base",
            "--set",
            "phases.grpo.objective.objective.kl-coefficient=0.1",
            "--set",
            "scheduled.start=newest"
        };
        for (int number = 1; number <= 2; number++) {
            arrive(number + 1);
            Waggle.Outcome outcome = Waggle.spark(
                    "local[2]",
                    Stream.concat(Stream.of("scheduled", recipe), Arrays.stream(adapted))
                            .toArray(String[]::new));
            assertThat(outcome.code()).as(outcome.err()).isIn(BETTER, NO_BETTER);
        }
        assertThat(folder.resolve("adapted/runs/000002/checkpoints/step-000007/policy/adapter_model.safetensors"))
                .exists();
    }

    @Test
    void nightAfterNightTheNewDataAreTakenAndTheBetterModelStays() throws IOException {
        arrive(1);
        arrive(2);
        assertEnds(night(), BETTER, "better: runs/000001 after step 7");
        assertThat(newRows(1)).isEqualTo(200);
        assertThat(series().resolve("outcome.json")).content().contains("it replaces the initial model");

        assertEnds(night(), NOTHING, "nothing to do: no row was added since runs/000001");
        assertThat(run(2).root()).doesNotExist();
        assertOutcomeRepeats(1, "score");

        arrive("day3.jsonl", 3, "{\"q\": \"1+1=\", \"a\": 2}\n");
        assertEnds(night(), NOTHING, "nothing to do: the new data has fewer than 20 problems to train on");
        assertThat(run(2).root().resolve("recipe.yaml")).doesNotExist();

        arrive(4);
        assertEnds(night(HARMFUL), NO_BETTER, "no better: runs/000002 after step 7");
        assertThat(newRows(2)).isEqualTo(101);
        assertThat(promoted()).isEqualTo(1);

        assertEnds(night(), NOTHING, "nothing to do: no row was added since runs/000002");
        assertOutcomeRepeats(2, "baseline");

        arrive(5);
        assertEnds(night("--set", "scheduled.tolerance=1"), BETTER, "better: runs/000003");
        assertThat(newRows(3)).isEqualTo(201);
        assertThat(promoted()).isEqualTo(3);
        assertThat(Files.readString(run(3).root().resolve("recipe.yaml")))
                .contains("path: file:" + run(1).checkpoint(7) + "/policy");
        assertThat(run(1).root()).doesNotExist();

        Waggle.Outcome audit = Waggle.run("audit", series().toString());
        assertThat(audit.code()).as(audit.out()).isZero();
        assertThat(audit.out().lines()).hasSize(2).allMatch(line -> line.contains(": clean. "));
        Waggle.Outcome export = Waggle.run(
                "export", series().toString(), "--out", folder.resolve("model").toString());
        assertThat(export.code()).as(export.err()).isZero();
        assertThat(folder.resolve("model/model.safetensors")).hasBinaryContent(run(3).model(7));
    }

    @Test
    @Tag("faults")
    void aNightThatIsKilledGoesOnWithItsOwnDataToTheSameBits() throws Exception {
        arrive(1);
        assertEnds(night(), BETTER, "better");
        arrive(2);
        Path undisturbed = folder.resolve("undisturbed");
        copy(series(), undisturbed);
        Waggle.Outcome expected = Waggle.spark("local[2]", "scheduled", recipe, "--series", undisturbed.toString());

        Faults.plant(folder, "gradient-6", Faults.Kind.PAUSE);
        try (WaggleProcess process = WaggleProcess.start(folder, command())) {
            process.await(Faults.paused(folder, "gradient-6")).kill();
        }
        assertThat(run(2).root().resolve("outcome.json")).doesNotExist();
        arrive(3);
        Waggle.Outcome end = night();

        assertThat(end.code()).as(end.err()).isEqualTo(expected.code());
        assertThat(newRows(2)).isEqualTo(100);
        assertThat(run(2).model(7)).isEqualTo(new RunFiles(undisturbed.resolve("runs/000002")).model(7));
        Files.delete(series().resolve("promoted.json"));
        night();
        assertThat(newRows(3)).isEqualTo(end.code() == BETTER ? 100 : 200);
        assertThat(promoted()).isPositive();
        assertEnds(night("--always-zero"), 0, "nothing to do: no row was added since runs/000003");
    }

    @Test
    void aRunWhoseMinutesAreOverEndsWithItsLastCheckpoint() throws Exception {
        arrive(1);
        Faults.plant(folder, "gradient-6", Faults.Kind.PAUSE);
        try (WaggleProcess process = WaggleProcess.start(folder, command("--set", "scheduled.max-minutes=60"))) {
            process.await(Faults.paused(folder, "gradient-6")).kill();
        }
        Path metrics = run(1).root().resolve("metrics.jsonl");
        Files.writeString(
                metrics, Files.readString(metrics).replaceFirst("\"time/step\":[^,}]*", "\"time/step\":5400"));

        Waggle.Outcome end = night();

        assertThat(end.code()).as(end.err()).isIn(BETTER, NO_BETTER);
        assertThat(end.out()).contains(": runs/000001 after step 4");
        assertThat(json(series().resolve("outcome.json")).path("step").asInt()).isEqualTo(4);
        Waggle.Outcome audit = Waggle.run("audit", run(1).root().toString());
        assertThat(audit.code()).as(audit.out()).isZero();
    }

    @Test
    void aRecipeThatIsNoSeriesIsRefusedInOneLine() throws IOException {
        String once = Waggle.recipe(folder, "tiny.yaml", "", "");
        Waggle.Outcome outcome = Waggle.spark("local[1]", "scheduled", once);

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err())
                .isEqualTo("waggle: Invalid scheduled: none (must be of type series for recurring training; train"
                        + " runs a recipe once)\n");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each).toString()));
            }
        }
    }

    @Test
    void laterRunsKeepTheCountedPromptsOfTheFirstAndHoldOutNoOthers() throws IOException {
        arrive(1);
        assertThat(night("--set", "task.held-out=7").out()).contains("93 to train on, 7 held out");

        arrive(2);
        assertThat(night("--set", "task.held-out=7").out())
                .contains("to train on, 7 held out", "on 100 new rows and 100 earlier ones");
    }

    @Test
    void aSeriesAsTheModelOfARecipeStandsForItsPromotedCheckpoint() throws IOException {
        arrive(1);
        night();
        Path next = folder.resolve("next");

        Waggle.Outcome outcome = Waggle.spark(
                "local[2]",
                "train",
                Waggle.tiny(folder),
                "--run",
                next.toString(),
                "--set",
                "models.policy={type: pretrained, path: '%s'}".formatted(series()));

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(next.resolve("recipe.yaml")).content().containsPattern("runs/000001/checkpoints/step-[0-9]+/policy");
    }
}
