package org.waggle.driver.dataset.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.common.recipe.StartRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.executor.prompt.task.RowTask;

@Tag("slow")
class NewRowsTest {
    private static final Instant NOW = Instant.parse("2026-01-10T12:00:00Z");
    private static final RowTask TASK = Settings.of(Map.of("prompt", "text"));
    private static final NewDataRecipe DEFAULT = new NewDataRecipe.Modified(5);

    private static @Nullable JavaSparkContext context;

    @TempDir
    private java.nio.file.Path folder;

    private Optional<NewRows.Run> last = Optional.empty();
    private boolean readsAll;

    @BeforeAll
    static void start() {
        context = SparkSessions.open(
                "test", "local[1]", Map.of("spark.ui.enabled", "false", "spark.sql.shuffle.partitions", "3"));
    }

    @AfterAll
    static void stop() {
        Objects.requireNonNull(context).close();
    }

    private static SparkSession spark() {
        return SparkSession.builder().getOrCreate();
    }

    private static Storage storage() {
        return HadoopSettings.storage(spark());
    }

    private static DataOrigin table(List<Row> rows, int partitions) {
        return new DataOrigin.Rows(spark().createDataFrame(rows, StructType.fromDDL("text string, day int"))
                .repartition(partitions));
    }

    private static DataOrigin query(String sql) {
        return new DataOrigin.Rows(spark().sql(sql));
    }

    private Optional<DataIncrement> find(DataOrigin data, NewDataRecipe rule) {
        ScheduledRecipe.Series settings = new ScheduledRecipe.Series(rule, 0.5, 1, StartRecipe.PROMOTED, "", 0, 0, 1);
        RowKeys keys = new RowKeys(TASK, readsAll);
        return new NewRows(spark(), settings, keys, new Path(folder + "/counting"), (run, rows) -> {
                    throw new AssertionError("No run has a watermark");
                })
                .in(data, last, last, NOW, 1)
                .increment();
    }

    private void finish(DataIncrement increment) {
        int number = last.map(NewRows.Run::number).orElse(0) + 1;
        Path data = new Path(folder + "/" + number);
        increment.write(storage(), data);
        last = Optional.of(new NewRows.Run(number, data));
    }

    private List<String> night(DataOrigin data, NewDataRecipe rule) {
        Optional<DataIncrement> found = find(data, rule);
        List<String> added = found.map(increment -> texts(increment.added())).orElse(List.of());
        found.ifPresent(this::finish);
        return added;
    }

    private List<String> texts(DataOrigin rows) {
        Source source = new RowKeys(TASK, readsAll).open(spark(), rows);
        return source.rows().collectAsList().stream()
                .map(row -> source.decoder()
                        .tryDecode(row)
                        .orElseThrow()
                        .path("text")
                        .asText())
                .toList();
    }

    /**
     * Rows are late, undated, from a wrong clock or repeats, and the table is reordered and divided anew each night.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyRowIsNewExactlyOnceAndNoneIsReplayedAfterItsDeletion(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        NewDataRecipe rule = seed == 1 ? DEFAULT : new NewDataRecipe.Column("day", false);
        List<Row> table = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        for (int day = 1; day <= 6; day++) {
            for (int row = random.nextInt(12); row >= 0; row--) {
                boolean repeats = !table.isEmpty() && random.nextInt(3) == 0;
                String text = repeats ? table.get(random.nextInt(table.size())).getString(0) : day + "." + row;
                Integer[] dates = {day, day, day - 3, null, 9999};
                table.add(RowFactory.create(text, dates[random.nextInt(dates.length)]));
                waiting.add(text);
            }
            Collections.rotate(table, random.nextInt(table.size()));
            DataIncrement found =
                    find(table(table, 1 + random.nextInt(3)), rule).orElseThrow();

            assertThat(texts(found.added())).containsExactlyInAnyOrderElementsOf(waiting);
            assertThat(found.arrivals().newRows()).isEqualTo(waiting.size());
            assertThat(found.before().map(rows -> texts(rows.replayed())).orElse(List.of()))
                    .hasSize(Math.min(waiting.size(), seen.size()))
                    .allMatch(seen::contains);
            boolean isKilled = random.nextInt(4) == 0;
            if (!isKilled) {
                finish(found);
                seen.addAll(waiting);
                waiting.clear();
                String deleted = seen.get(random.nextInt(seen.size()));
                seen.removeIf(deleted::equals);
                table.removeIf(row -> row.getString(0).equals(deleted));
            }
        }
    }

    @Test
    void theReplayedRowsDoNotDependOnThePartitions() {
        List<Row> rows = IntStream.range(0, 60)
                .mapToObj(row -> RowFactory.create("row " + row % 45, 1))
                .toList();
        night(table(rows.subList(0, 50), 1), DEFAULT);

        List<List<String>> replayed = IntStream.of(1, 3)
                .mapToObj(partitions -> texts(find(table(rows, partitions), DEFAULT)
                        .flatMap(DataIncrement::before)
                        .orElseThrow()
                        .replayed()))
                .toList();

        assertThat(replayed.get(0)).hasSize(10).containsExactlyInAnyOrderElementsOf(replayed.get(1));
    }

    @Test
    void onlyTheValuesThatARunReadsMakeARowNew() {
        night(query("SELECT 'a' text, 1 views"), DEFAULT);
        assertThat(night(query("SELECT 'a' text, 2 views, 'x' note"), DEFAULT)).isEmpty();

        readsAll = true;
        String tags = "named_struct('x', 1, 'y', 2.50) tags";
        assertThat(night(query("SELECT explode(array('a', 'b')) text, 1 loaded_at, " + tags), DEFAULT))
                .containsExactly("b");
        String rewritten = "named_struct('y', 2.5, 'x', 1) tags, string(null) note";
        assertThat(night(query("SELECT explode(array('a', 'b')) text, 2 loaded_at, " + rewritten), DEFAULT))
                .isEmpty();
        assertThat(night(query("SELECT 'a' text, 3 expected_date, " + tags), DEFAULT))
                .containsExactly("a");
    }

    @Test
    void theNewestValueWaitsForOneRunOnly() {
        NewDataRecipe rule = new NewDataRecipe.Column("day", true);
        List<Row> rows = new ArrayList<>(List.of(RowFactory.create("a", 1), RowFactory.create("wrong", 9999)));
        assertThat(night(table(rows, 1), rule)).containsExactly("a");
        assertThat(night(table(rows, 1), rule)).isEmpty();

        rows.add(RowFactory.create("b", 2));

        assertThat(night(table(rows, 1), rule)).containsExactlyInAnyOrder("b", "wrong");
    }

    @Test
    void anImageOfTheSameNameInAnotherFolderIsAnotherRow() throws IOException {
        List<FileStatus> files = new ArrayList<>();
        for (String day : List.of("1", "2")) {
            java.nio.file.Path rows =
                    Files.createDirectory(folder.resolve("day" + day)).resolve("data.jsonl");
            Files.writeString(rows, "{\"text\": \"001.png\", \"day\": %s}".formatted(day));
            files.addAll(storage().list(storage().qualified(folder + "/day" + day)));
            DataIncrement found =
                    find(new DataOrigin.Files(files, List.of()), DEFAULT).orElseThrow();

            assertThat(new RowKeys(TASK, false)
                            .open(spark(), found.added())
                            .rows()
                            .collectAsList())
                    .singleElement()
                    .matches(row -> row.<String>getAs(RowColumns.FILE).contains("day" + day));
            finish(found);
        }
    }

    @Test
    void onlyFilesThatWereJustModifiedWait() throws IOException {
        Path data = storage()
                .qualified(Files.createDirectory(folder.resolve("data")).toString());
        for (int minutes : List.of(-10, -1, 1, 1_000_000)) {
            Files.setLastModifiedTime(
                    Files.createFile(folder.resolve("data/" + minutes)),
                    FileTime.from(NOW.plus(Duration.ofMinutes(minutes))));
        }

        CompleteData complete = CompleteData.of(new DataOrigin.Files(storage().list(data), List.of()), DEFAULT, NOW);

        assertThat(complete.rows().orElseThrow().files())
                .extracting(file -> new Path(file.path()).getName())
                .containsExactlyInAnyOrder("-10", "1000000");
    }
}
