package org.waggle.integration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Json;

/** Text-to-SQL on files as users and the public benchmarks have them. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class SqlInputsIT {
    private static final String RECIPE = """
        models: %s
        task: {path: %s, held-out: 0}
        environment: {type: sql, databases: [%s]}
        rewards: sql-result
        evaluators: {}
        engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1}
        checkpoints: {every: 1, keep-last: 2}
        phases: [{type: grpo, steps: 2, problems: 2, allocator: 2, sampler: {settings: {max-tokens: 4}}}]
        """;

    private static final String SPIDER = """
        [{"db_id": "concerts", "query": "SELECT name FROM singer WHERE country = \\"France\\"", "question": "Who?",
          "query_toks": ["SELECT"], "sql": {"select": [false]}},
         {"db_id": "pets", "query": "SELECT name FROM pet WHERE age > 99", "question": "Who?",
          "query_toks": ["SELECT"], "sql": {"select": [false]}}]
        """;

    private static final String BIRD = """
        [{"question_id": 0, "db_id": "pets", "question": "Who is old?", "evidence": "old means age > 2",
          "SQL": "SELECT name FROM pet WHERE age > 2", "difficulty": "simple"}]
        """;

    private final Path folder;
    private final Path databases;

    SqlInputsIT(@TempDir Path folder) throws IOException, SQLException {
        this.folder = folder;
        this.databases = folder.resolve("database");
        write("concerts", "CREATE TABLE singer(name, country); INSERT INTO singer VALUES ('Ada', 'France')");
        write("pets", "CREATE TABLE pet(name TEXT, age INT); INSERT INTO pet VALUES ('Rex', 3)");
    }

    private void write(String id, String script) throws IOException, SQLException {
        Path file = Files.createDirectories(databases.resolve(id)).resolve(id + ".sqlite");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            statement.executeUpdate(script);
        }
    }

    private String recipe(String rows) throws IOException {
        Path data = Files.writeString(folder.resolve("dev.json"), rows);
        return Files.writeString(folder.resolve("sql.yaml"), RECIPE.formatted(VllmRuns.MODEL, data, databases))
                .toString();
    }

    private static String out(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private static Waggle.Outcome onSpark(String... arguments) {
        return Waggle.spark(SharedSpark.MASTER, arguments);
    }

    /** Returns the rewards of pairs of a completion and its reference, as digits. */
    private static String rewards(Supplier<Waggle.Outcome> command, String... pairs) {
        String lines = IntStream.range(0, pairs.length / 2)
                .mapToObj(i -> Json.line(Map.of("completion", pairs[2 * i], "answer", pairs[2 * i + 1])))
                .collect(Collectors.joining("\n"));
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(lines.getBytes(UTF_8)));
        try {
            return out(command.get())
                    .lines()
                    .map(line -> line.contains("\"reward\":1.0") ? "1" : "0")
                    .collect(Collectors.joining());
        } finally {
            System.setIn(original);
        }
    }

    @Test
    void theRewardCommandScoresACsvFileWhoseCodesStayText() throws IOException {
        Path orders = Files.writeString(folder.resolve("orders.csv"), """
            id;city;zip;amount;seat;phone;opens;day
            1;Oslo;01501;12000000.50;12F;+4712345678;09:30;2024-01-31
            2;Oslo;02134;8.25;3D;+4712345679;10:00;2024-02-01
            3;Rome;10001;0.5;;;;
            4;Bern;10002;-7.00;;;;
            5;Bern;10002;3.00;;;;
            6;Zürich;10003;1;;;;
            """, StandardCharsets.UTF_16);
        String cities = "SELECT city FROM orders GROUP BY city ORDER BY count(*) DESC";

        assertThat(rewards(
                        () -> onSpark("reward", "{type: sql-result, tables: [%s]}".formatted(orders)),
                        "SELECT '01501', '12F', '+4712345678', '09:30', 31, 12000000.5",
                        "SELECT zip, seat, phone, opens, day(day), amount FROM orders WHERE id = 1",
                        "SELECT id FROM orders WHERE false",
                        "SELECT id FROM orders WHERE CAST(zip AS VARCHAR) LIKE '0%'",
                        "SELECT max(amount) FROM orders",
                        "SELECT sum(amount) FROM orders WHERE city = 'Oslo'",
                        "<answer>" + cities + ", city</answer>",
                        cities,
                        "SQL: " + cities + ", city DESC",
                        cities,
                        "SELECT 'Zürich'",
                        "SELECT city FROM orders WHERE id = 6"))
                .isEqualTo("100111");
    }

    @Test
    void aHugeCellIsRefused() throws IOException {
        Path csv = Files.writeString(folder.resolve("notes.csv"), "note\n" + "x".repeat(21_000_000));
        Path json = Files.writeString(folder.resolve("notes.jsonl"), "{}\n" + "x".repeat(21_000_000));

        assertThat(onSpark("reward", "{type: sql-result, tables: [%s]}".formatted(csv))
                        .err())
                .contains("a cell is larger than the limit of 20 MB");
        assertThat(onSpark("reward", "{type: sql-result, tables: [%s]}".formatted(json))
                        .err())
                .contains("notes.jsonl: line 2: it is larger than the limit of 20 MB");
    }

    @Test
    void aSqliteFileIsATableSourceThatNeedsNoSpark() {
        Path file = databases.resolve("concerts/concerts.sqlite");
        String sql = "SELECT name, count(*) FROM singer WHERE country = \"France\" GROUP BY country";

        assertThat(rewards(
                        () -> Waggle.run("reward", "{type: sql-result, tables: [%s]}".formatted(file), "--master=none"),
                        "SELECT 'Ada', 1",
                        sql))
                .isEqualTo("1");
        assertThat(out(Waggle.run(
                        "play",
                        "{type: sql, tables: [%s]}".formatted(file),
                        "--master=none",
                        "--prompt=Hi.",
                        "--action=query " + sql)))
                .contains("singer(name, country)", "Ada | 1");
    }

    @Test
    void playShowsTheRowsSchemaItsEvidenceAndTheRecipesRewards() throws IOException {
        String recipe = recipe(BIRD);

        assertThat(out(onSpark("play", recipe, "--action=<solution>SELECT 'Rex'</solution>")))
                .contains("pet(name TEXT, age INT)", "old means age > 2", "reward sql-result: 1.0\n")
                .doesNotContain("singer");
        assertThat(out(Waggle.run("play", recipe, "--prompt=Who?", "--column=db_id=concerts", "--action=SELECT 1")))
                .contains("singer(name, country)", "reward sql-result: not scored (Missing value: answer");
    }

    @Test
    void aRunOnSpidersLayoutDropsAnEmptyReferenceAndResumesWithoutTheDatabases() throws IOException {
        Path run = folder.resolve("run");

        assertThat(out(onSpark("train", recipe(SPIDER), "--run=" + run)))
                .contains("1 to train on", "a snapshot of 2 SQLite files", "its reference query returns nothing");
        RunFiles files = new RunFiles(run);
        List<String> rollouts = files.rollouts();

        Files.move(databases, folder.resolve("elsewhere"));
        files.deleteCheckpoint(2);
        out(onSpark("train", "--resume", run.toString()));
        assertThat(files.rollouts()).hasSize(8).isEqualTo(rollouts);
    }

    @Test
    void aSeriesDropsAnEmptyReferenceToo() throws IOException {
        Path heldOut = Files.writeString(folder.resolve("test.json"), SPIDER.replace("Who?", "Which?"));

        Waggle.Outcome night = onSpark(
                "scheduled",
                recipe(SPIDER),
                "--series=" + folder.resolve("series"),
                "--set=task.held-out=" + heldOut,
                "--set=evaluators={held-out: {type: pass-at-k, samples: 1, sampling: {max-tokens: 4}}}",
                "--set=scheduled={type: series, new-data: {settle-minutes: 0}, min-problems: 1}");

        assertThat(night.out()).as(night.err()).contains("1 to train on", "its reference query returns nothing");
    }

    @Test
    void aRowWhoseReferenceFailsIsDropped() throws IOException {
        String recipe = recipe(SPIDER.replace("WHERE age > 99", "UNION SELECT 'Bo'"));

        assertThat(out(onSpark("check", recipe, "--set=environment.limits.max-result-rows=1")))
                .contains("1 to train on", "1 dropped as invalid", "raise limits.max-result-rows");
    }

    @Test
    void verlsRowsNameTheirDatabaseAndAQuestionAboutAnotherIsNotHeldOut() throws IOException {
        String row = """
            [{"prompt": [{"role": "user", "content": "Who?"}],
              "reward_model": {"style": "rule", "ground_truth": {"db_id": "%s", "sql": "SELECT name FROM %s"}}}]
            """;
        Path heldOut = Files.writeString(folder.resolve("other.json"), row.formatted("concerts", "singer"));

        assertThat(out(onSpark("check", recipe(row.formatted("pets", "pet")), "--set=task.held-out=" + heldOut)))
                .contains("1 to train on, 1 held out", "2 distinct in 2 problems; 0 fail");
    }

    @Test
    void checkFindsAnAbsentDatabaseAndTheLongestSchema() throws IOException, SQLException {
        Waggle.Outcome absent = onSpark("check", recipe(SPIDER.replace("pets", "cars")));
        assertThat(absent.out()).contains("1 fail");
        assertThat(absent.err()).contains("dev.json", "Invalid db_id: cars (there is no cars/cars.sqlite in ");

        write(
                "pets",
                IntStream.range(0, 300)
                        .mapToObj("CREATE TABLE t%d(some_column TEXT);"::formatted)
                        .collect(Collectors.joining()));
        Waggle.Outcome tooLong = onSpark("check", recipe(SPIDER.replace("> 99", "> 2")));
        assertThat(tooLong.code()).isEqualTo(2);
        assertThat(tooLong.err()).contains("opening-too-long", "so its episodes will fail");
        out(onSpark("check", recipe(SPIDER.replace("> 99", "> 2")), "--set=phases=sft", "--set=evaluators={}"));
    }
}
