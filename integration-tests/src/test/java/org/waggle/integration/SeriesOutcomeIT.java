package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Encoders;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What a series tells the people who read only its outcome.json. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class SeriesOutcomeIT {
    /**
     * Rows 5 and 6 come from a wrong clock, and those from 45 have no date. No answer fits into one token, so every
     * model scores 0.
     */
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 64}}
            task:
              type: table
              held-out: 0.3
              sql: >
                SELECT concat(id, '+100=') AS question, string(id + 100) AS answer,
                make_timestamp(if(id IN (5, 6), 2962, 2025), 1, 1, 10, if(id < 45, int(id), null), 0) AS created FROM %s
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
    void lateUndatedAndMisdatedRowsAreTrainedOnAndARuinedModelIsNotPromoted() throws IOException {
        night(0, "range(40)");
        // An earlier release left this when it was killed in a start.
        Files.createDirectories(folder.resolve("series/runs/000002/data/part"));
        String more = "(SELECT id FROM range(50) UNION ALL SELECT 3)";
        JsonNode ruined = night(10, more, "--set=phases.sft.optimizer.learning-rate=5");

        // Row 6 has waited, row 3 is a late repeat, and rows 45 to 49 have no date.
        assertThat(ruined.path("new_rows").asInt()).isEqualTo(12);
        assertThat(ruined.path("replayed_rows").asInt()).isEqualTo(12);
        assertThat(ruined.path("score").asDouble())
                .isZero()
                .isEqualTo(ruined.path("baseline").asDouble());
        assertThat(ruined.path("text").asText())
                .containsPattern("^no better: .*; loss .* earlier data [^,]*\\(worse\\).*; runs/000001 stays$");
        assertThat(json("runs/000002/outcome.json")).isEqualTo(ruined);
        assertThat(json("promoted.json").path("run").asInt()).isEqualTo(1);
        assertThat(night(99, more).path("text").asText()).contains("no row was added since runs/000002");
    }

    @Test
    void earlierRowsComeFromTheTableAsItIsNow() throws IOException {
        night(0, "range(10, 40)");
        night(0, "range(25, 60)", "--set=scheduled.new-data={type: modified}");

        List<String> before = prompts("000001/data/held-out-*");
        List<String> trained = prompts("000002/data/train-*");
        List<String> kept = IntStream.range(25, 40).mapToObj(id -> id + "+100=").toList();
        assertThat(prompts("000002/data/*.parquet"))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(25, 60).mapToObj(id -> id + "+100=").toList());
        assertThat(prompts("000002/data/set-earlier data"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        before.stream().filter(kept::contains).toList());
        assertThat(trained).containsAnyElementsOf(kept).doesNotContainAnyElementsOf(before);
    }

    @Test
    void aCountReplacesItsHeldOutRowsOnlyOnceTheyAreDeleted() throws IOException {
        String[] counted = {"--set=task.held-out=5", "--set=scheduled={type: series, start: newest}", "--always-zero"};
        night(0, "range(10, 25)", counted);
        night(0, "range(10, 30)", counted);
        night(0, "range(30, 45)", counted);

        assertThat(prompts("000002/data/held-out-*")).hasSize(5).isEqualTo(prompts("000001/data/held-out-*"));
        assertThat(prompts("000002/data/train-*")).doesNotContainAnyElementsOf(prompts("000001/data/held-out-*"));
        assertThat(prompts("000003/data/held-out-*")).hasSize(5);
    }

    @Test
    void markedRowsAndTheirQuestionsAreNeverTrainedOn() throws IOException {
        String task = "--set=task={type: table, sql: \"SELECT concat(id %% 100, '+100=') question, string(id) answer,"
                + " if(id %% 100 < 10 OR id > 100, 'train', 'test') split FROM range(%d) WHERE id < 30 OR id > 105\"}";
        String series = "--set=scheduled={type: series, start: newest, replay: 0}";
        night(0, "", task.formatted(20), series, "--always-zero");
        assertThat(night(99, "", task.formatted(30), series).path("text").asText())
                .contains("fewer than 1 problems");

        night(0, "", task.formatted(130), series, "--always-zero", "--allow-warnings=prompts-also-held-out");

        assertThat(prompts("000002/data/train-*")).containsExactlyInAnyOrder("6+100=", "7+100=", "8+100=", "9+100=");
    }

    @Test
    void aSeriesWithoutRewardsIsJudgedByItsLoss() throws IOException {
        JsonNode outcome = night(0, "range(40)", "--set=rewards={}", "--set=evaluators={}", "--set=scheduled=series");

        assertThat(outcome.path("metric").asText()).isEqualTo("loss");
        assertThat(outcome.path("score").asDouble())
                .isLessThan(outcome.path("baseline").asDouble());
    }

    private List<String> prompts(String files) {
        return SharedSpark.session()
                .read()
                .parquet(folder + "/series/runs/" + files)
                .select("prompt")
                .as(Encoders.STRING())
                .collectAsList();
    }

    @Test
    void aFailureReplacesTheOutcomeOfTheNightBefore() throws IOException {
        night(0, "range(12)");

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
