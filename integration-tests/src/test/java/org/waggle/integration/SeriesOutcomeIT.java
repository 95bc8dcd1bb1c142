package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What a series tells the people who read only its outcome.json. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class SeriesOutcomeIT {
    /** Rows 5 and 6 come from a wrong clock. No answer fits into one token, so every model scores 0. */
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 64}}
            task:
              type: table
              held-out: 0.3
              sql: >
                SELECT concat(id, '+100=') AS question, string(id + 100) AS answer,
                make_timestamp(if(id IN (5, 6), 2962, 2025), 1, 1, 10, int(id), 0) AS created FROM %s
            rewards: exact-match
            evaluators: {held-out: {type: pass-at-k, samples: 1, sampling: {max-tokens: 1}}}
            scheduled: {type: series, new-data: {type: column, name: created}}
            phases: [{type: sft, steps: 1, batch-size: 2}]
            """;

    @TempDir
    private Path folder;

    private JsonNode night(int code, String table, String... options) throws IOException {
        Path recipe = Files.writeString(folder.resolve("nightly.yaml"), RECIPE.formatted(table));
        Stream<String> command = Stream.of("scheduled", recipe.toString(), "--series", folder + "/series");
        Waggle.Outcome outcome = Waggle.spark(
                "local[2]", Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err() + outcome.out()).isEqualTo(code);
        return json("outcome.json");
    }

    private JsonNode json(String name) throws IOException {
        return new ObjectMapper()
                .readTree(folder.resolve("series").resolve(name).toFile());
    }

    @Test
    @Tag("slice")
    void futureRowsDoNotStallASeriesAndItsOutcomeReportsThemAndTies() throws IOException {
        night(0, "range(12)");
        // An earlier release left this when it was killed in a start.
        Files.createDirectories(folder.resolve("series/runs/000002/data/part"));
        JsonNode second = night(0, "range(24)");
        JsonNode idle = night(99, "(SELECT id FROM range(24) UNION ALL SELECT 3)");

        JsonNode counts = json("runs/000002/data/manifest.json").path("counts");
        // Of the 22 rows that are not in the future, the newest waits for a newer one.
        assertThat(counts.path("TRAIN").asInt() + counts.path("HELD_OUT").asInt())
                .isEqualTo(21
                        - json("runs/000001/data/manifest.json")
                                .at("/counts/TRAIN")
                                .asInt());
        assertThat(second.path("verdict").asText()).isEqualTo("better");
        assertThat(second.path("tie").asBoolean()).isTrue();
        assertThat(second.path("text").asText()).contains("that is a tie");
        assertThat(second.at("/skipped/future_rows").asInt()).isEqualTo(2);
        assertThat(second.path("warnings").findValuesAsText("name")).contains("future-dated-data");
        assertThat(json("runs/000002/outcome.json")).isEqualTo(second);
        assertThat(folder.resolve("series/runs/000002/warnings.jsonl"))
                .content()
                .contains("future-dated-data");
        assertThat(idle.path("text").asText())
                .endsWith("since runs/000002, apart from skipped data (late rows: 1, future-dated rows: 2)");
        assertThat(idle.path("warnings").findValuesAsText("name")).containsExactly("late-rows", "future-dated-data");
    }

    @Test
    void aFailureReplacesTheOutcomeOfTheNightBefore() throws IOException {
        JsonNode strict = night(2, "range(12)", "--strict");
        assertThat(strict.path("verdict").asText()).isEqualTo("failed");
        assertThat(strict.at("/skipped/future_rows").asInt()).isEqualTo(2);
        assertThat(strict.path("warnings").findValuesAsText("name")).containsExactly("future-dated-data");
        assertThat(folder.resolve("series/runs/000001")).doesNotExist();

        assertThat(night(0, "range(12)").path("verdict").asText()).isEqualTo("better");
        night(99, "range(12)", "--strict", "--allow-warnings", "future-dated-data");

        assertThat(night(2, "dropped_table").path("text").asText())
                .startsWith("failed: ")
                .contains("dropped_table");
    }

    @Test
    void aRunThatWarningsStopBeforeItTrainsIsDiscarded() throws IOException {
        Path table = folder.resolve("sums");
        SharedSpark.session()
                .sql("SELECT concat(id, '+100=') question, string(id + 100) answer FROM range(12)")
                .write()
                .parquet(table.toString());
        Files.createFile(Files.createDirectory(table.resolve("_delta_log")).resolve("00000000000000000000.json"));

        JsonNode outcome = night(
                2,
                "range(0)",
                "--strict",
                "--set=task={type: dataset, path: %s, held-out: 0.3}".formatted(table),
                "--set=scheduled.new-data={type: modified, settle-minutes: 0}");

        assertThat(outcome.path("verdict").asText()).isEqualTo("failed");
        assertThat(outcome.path("warnings").findValuesAsText("name")).contains("table-read-as-files");
        assertThat(folder.resolve("series/runs/000001")).doesNotExist();
    }
}
