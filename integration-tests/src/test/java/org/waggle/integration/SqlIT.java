package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.integration.component.RecordingObjective;

/** Text-to-SQL on tables of Spark's catalog and on files. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class SqlIT {
    private static final String RECIPE = """
        models: %s
        task: {path: %s, held-out: 0.3}
        environment: {type: sql, tables: [shop.orders, shop.customers]}
        rewards: sql-result
        evaluators: {held-out: {type: pass-at-k, problems: 1, sampling: {max-tokens: 4}}}
        engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1}
        checkpoints: {every: 1, keep-last: 2}
        phases:
          - {type: sft, steps: 1, batch-size: 1, objective: {type: recording, objective: cross-entropy}}
          - {type: grpo, steps: 1, problems: 1, allocator: 2, sampler: {settings: {max-tokens: 4}},
              rewards: {own: sql-result}}
        """;

    private final Path folder;
    private final SparkSession spark = SharedSpark.session();

    SqlIT(@TempDir Path folder) {
        this.folder = folder;
        spark.sql("DROP DATABASE IF EXISTS shop CASCADE");
        spark.sql("CREATE DATABASE shop LOCATION '%s'".formatted(folder.resolve("shop")));
        spark.sql("CREATE TABLE shop.orders USING parquet AS SELECT id, id % 2 AS customer, CAST(id + 0.7 AS DOUBLE) AS"
                + " price, TIMESTAMP '2024-03-03 23:30:00' AS sold, array(named_struct('a', map(id, 'x'))) AS tags"
                + " FROM range(4)");
        spark.sql("CREATE VIEW shop.customers AS VALUES (0, 'Ann'), (1, NULL) AS t(id, name)");
    }

    private String recipe(List<String> references) throws IOException {
        Path questions = Files.write(
                folder.resolve("questions.jsonl"),
                IntStream.range(0, references.size())
                        .mapToObj(i -> "{\"question\": \"q%d\", \"answer\": \"%s\"}".formatted(i, references.get(i)))
                        .toList());
        return Files.writeString(folder.resolve("sql.yaml"), RECIPE.formatted(VllmRuns.MODEL, questions))
                .toString();
    }

    private String validRecipe() throws IOException {
        return recipe(IntStream.range(0, 9)
                .mapToObj("SELECT id + %d FROM orders"::formatted)
                .toList());
    }

    private static Waggle.Outcome run(String... arguments) {
        return Waggle.spark(SharedSpark.MASTER, arguments);
    }

    @Test
    void aRunKeepsItsSnapshotWhenTheTablesAreGone() throws IOException {
        RecordingObjective.drain();
        RunFiles files = new RunFiles(folder.resolve("run"));
        // Otherwise the first recorded sequence would be a held-out one.
        String unevaluated = "--set=validation.before-training=never";
        Waggle.Outcome trained = run("train", validRecipe(), "--run=" + files.root(), unevaluated);
        assertThat(trained.code()).as(trained.err()).isZero();
        TrainingSequence example = RecordingObjective.drain().get(0);
        try (Tokenizer tokenizer = Tokenizer.open(VllmRuns.MODEL)) {
            assertThat(tokenizer.decode(example.promptTokens()))
                    .contains("shop.customers(id INTEGER, name VARCHAR)", "Runs one SELECT.");
            assertThat(tokenizer.decode(example.tokens())).contains("FROM orders");
        }
        List<String> rollouts = files.rollouts();
        assertThat(rollouts).hasSize(2);

        spark.sql("DROP DATABASE shop CASCADE");
        files.deleteCheckpoint(2);
        Waggle.Outcome resumed = run("train", "--resume", files.root().toString());
        Waggle.Outcome evaluated = run("evaluate", files.root().toString());

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(files.rollouts()).isEqualTo(rollouts);
        assertThat(evaluated.out()).as(evaluated.err()).contains("held-out/pass@1");
    }

    @Test
    void checkReportsFailingEmptyAndDialectDependentReferences() throws IOException {
        Waggle.Outcome outcome = run(
                "check",
                recipe(List.of(
                        "SELECT name, avg(price) FROM shop.orders JOIN customers c ON customer = c.id GROUP BY name",
                        "SELECT sold, CAST(sold AS DATE), tags FROM shop.orders ORDER BY price DESC",
                        "SELECT CAST(price AS INT) FROM orders WHERE id = 2",
                        "SELECT name FROM shop.customers ORDER BY name",
                        "SELECT id FROM orders WHERE id > 9",
                        "SELECT cost FROM orders")));

        assertThat(outcome.out())
                .as(outcome.err())
                .contains(
                        "reference queries: 6 distinct in 6 problems; 1 fail, 1 are empty",
                        "fails: SELECT cost FROM orders (Binder Error: ",
                        "empty: SELECT id FROM orders WHERE id > 9 (no rows)",
                        "DuckDB and Spark disagree on 2 of 4 compared queries",
                        "WHERE id = 2 (on Spark, the row '2' instead of '3')",
                        "ORDER BY name (on Spark, the same rows in another order)");
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains("questions.jsonl line 6", "Cannot run the reference query");
    }

    @Test
    void aReferenceWithOtherRowsOnSparkStopsANewRunUnlessItsDialectIsStated() throws IOException {
        String recipe = recipe(IntStream.range(0, 9)
                .mapToObj("SELECT dayofweek(sold)+%d FROM orders"::formatted)
                .toList());
        String run = "--run=" + folder.resolve("run");

        Waggle.Outcome stopped = run("train", recipe, run);

        assertThat(stopped.code()).isEqualTo(2);
        assertThat(stopped.err()).contains("other rows than on Spark: SELECT dayofweek(sold)", "engine: duckdb");
        assertThat(folder.resolve("run/recipe.yaml")).doesNotExist();
        assertThat(run("check", recipe).err()).contains("other rows than on Spark");
        Waggle.Outcome stated = run(
                "check",
                recipe,
                "--episodes=0",
                "--set=environment.engine=duckdb",
                "--set=phases=[{type: grpo, sampler: {settings: {max-tokens: 4}}}]");
        assertThat(stated.code()).as(stated.err()).isZero();
    }

    @Test
    @Tag("slice")
    void aSingleTurnIsScoredOnFilesAndFolders() throws IOException {
        Path cities = Files.writeString(folder.resolve("cities.csv"), "id,city\n0,\"Oslo, \"\"N\"\"\"\n");
        Path tags = Files.writeString(folder.resolve("tags.jsonl"), "{\"id\": 0, \"tag\": {\"a\": [1]}}\n");
        Waggle.Outcome outcome = run(
                "train",
                recipe(Stream.of("city", "tag", "price", "sold", "tags", "id", "customer")
                        .map("SELECT %s FROM orders JOIN cities USING (id) JOIN tags USING (id)"::formatted)
                        .toList()),
                "--run=" + folder.resolve("run"),
                "--set=environment=none",
                "--set=rewards={r: {type: sql-result, tables: [%s, %s, %s]}}"
                        .formatted(cities, tags, folder.resolve("shop/orders")),
                "--set=phases=[{type: grpo, steps: 1, problems: 1, allocator: 2, sampler: {settings: {max-tokens:"
                        + " 4}}}]");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(new RunFiles(folder.resolve("run")).metrics().get(0).number("reward/mean"))
                .hasValue(0);
    }

    @Test
    void hugeAndMissingTablesAreRefusedBeforeTheRunStarts() throws IOException {
        spark.sql("CREATE VIEW shop.huge AS SELECT * FROM range(1000000000000000)");
        String run = "--run=" + folder.resolve("run");

        assertThat(run("train", validRecipe(), run, "--set=environment.tables=[shop.huge]")
                        .err())
                .contains("Cannot copy table shop.huge: it has more than 1,000,000 rows");
        assertThat(run("train", validRecipe(), run, "--set=environment.tables=[shop.absent]")
                        .err())
                .contains("Cannot read table shop.absent: ", "spark.sql.catalogImplementation=hive")
                .doesNotContain("\tat ");
        assertThat(folder.resolve("run/recipe.yaml")).doesNotExist();
    }
}
