package org.waggle.driver.dataset.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.incremental.Watermark.RowCount;
import org.waggle.driver.spark.SparkSessions;

@Tag("slow")
class NewRowsTest {
    private static final Instant NOW = Instant.parse("2026-01-10T12:00:00Z");

    private static @Nullable JavaSparkContext context;

    @BeforeAll
    static void start() {
        context = SparkSessions.open("test", "local[1]", Map.of("spark.ui.enabled", "false"));
    }

    @AfterAll
    static void stop() {
        Objects.requireNonNull(context).close();
    }

    private static NewRows.Taken take(Watermark before, String days) {
        return take(Optional.of(before), NOW, "SELECT explode(array(%s)) day".formatted(days));
    }

    private static NewRows.Taken take(Optional<Watermark> before, Instant now, String query) {
        return new NewRows(new NewDataRecipe.Column("day", false), now)
                .since(
                        before.map(watermark -> Watermark.parse(watermark.json(), "a run")),
                        SparkSession.builder().getOrCreate().sql(query));
    }

    private static String dates(String type, String... days) {
        return "SELECT CAST(explode AS %s) day FROM (SELECT explode(array('%s')) explode)"
                .formatted(type, String.join("', '", days));
    }

    private static List<String> dates(NewRows.Taken taken) {
        return taken.rows()
                .orElseThrow()
                .selectExpr("left(string(day), 10)")
                .as(Encoders.STRING())
                .collectAsList();
    }

    private static List<Integer> days(NewRows.Taken taken) {
        return taken.rows().orElseThrow().as(Encoders.INT()).collectAsList();
    }

    @Test
    void lateAndNullRowsAreReportedEvenIfOlderRowsExpire() {
        Watermark withoutCounts = new Watermark("column day", "8", new TreeSet<>());

        NewRows.Taken first = take(withoutCounts, "7, 8, 8, 9, 10");
        NewRows.Taken expired = take(first.watermark(), "9, 9, 10, 10, 11, NULL");
        NewRows.Taken backfilled = take(expired.watermark(), "1, 9, 9, 10, 10, 11");

        assertThat(days(first)).containsExactly(9, 10);
        assertThat(first.warnings()).isEmpty();
        assertThat(days(expired)).containsExactly(11);
        assertThat(expired.warnings())
                .satisfiesExactly(
                        late -> assertThat(late.message()).contains("after a run had read past their day: 2 ("),
                        nulls -> assertThat(nulls.message()).contains("whose day is null: 1 ("));
        assertThat(backfilled.rows()).isEmpty();
        assertThat(backfilled.warnings())
                .extracting(Warning::message)
                .singleElement()
                .asString()
                .contains("their day: 1 (");
        assertThat(expired.skipped()).isEqualTo(new Skipped(2, 1, 0, List.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TIMESTAMP", "TIMESTAMP_NTZ", "DATE", "STRING"})
    void aFutureRowWaitsForItsTimeAndHidesNoOtherRow(String type) {
        String later = dates(type, "2026-01-01", "2062-01-01", "2026-01-02");

        NewRows.Taken first = take(Optional.empty(), NOW, dates(type, "2026-01-01", "2062-01-01"));
        NewRows.Taken second = take(Optional.of(first.watermark()), NOW, later);
        NewRows.Taken last = take(Optional.of(second.watermark()), Instant.parse("2063-01-01T00:00:00Z"), later);

        assertThat(dates(first)).containsExactly("2026-01-01");
        assertThat(dates(second)).containsExactly("2026-01-02");
        assertThat(second.skipped()).isEqualTo(new Skipped(0, 0, 1, List.of()));
        assertThat(second.warnings()).extracting(Warning::name).containsExactly("future-dated-data");
        assertThat(dates(last)).containsExactly("2062-01-01");
    }

    private static NewRows.Taken takeNumbers(String column, long... values) {
        String query = "SELECT explode(array(%s)) %s"
                .formatted(LongStream.of(values).mapToObj(Long::toString).collect(Collectors.joining(", ")), column);
        return new NewRows(new NewDataRecipe.Column(column, false), NOW)
                .since(Optional.empty(), SparkSession.builder().getOrCreate().sql(query));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 1000, 1_000_000, 1_000_000_000})
    void aFutureEpochTimeWaitsInEveryUnit(long perSecond) {
        long yesterday = (NOW.getEpochSecond() - 86_400) * perSecond;

        NewRows.Taken taken = takeNumbers("created_at", yesterday, 2 * yesterday);

        assertThat(taken.watermark().value()).isEqualTo(String.valueOf(yesterday));
        assertThat(taken.warnings()).extracting(Warning::name).containsExactly("future-dated-data");
    }

    @Test
    void largeIdsAndHoursWrittenAsNumbersAreNoEpochTimes() {
        long second = NOW.getEpochSecond() - 1;

        assertThat(takeNumbers("id", second, 2 * second).skipped()).isEqualTo(Skipped.NONE);
        assertThat(takeNumbers("ts", 2026010923, 2026011000).skipped()).isEqualTo(Skipped.NONE);
    }

    @Test
    void aRowThatIsOnlyHoursAheadWaitsWithoutAWarning() {
        NewRows.Taken taken = take(Optional.empty(), NOW, dates("TIMESTAMP", "2026-01-10T20:00:00Z"));

        assertThat(taken.rows()).isEmpty();
        assertThat(taken.skipped().futureRows()).isEqualTo(1);
        assertThat(taken.warnings()).isEmpty();
    }

    @Test
    void textThatIsNoDateIsNeverInTheFuture() {
        assertThat(dates(take(Optional.empty(), NOW, dates("STRING", "9000", "9999-99-99"))))
                .containsExactly("9000", "9999-99-99");
    }

    @Test
    void aWatermarkInTheFutureGoesBackToTheOneBefore() {
        String rows = dates("DATE", "2026-01-01", "2026-01-02", "2062-01-01", "2026-01-03");
        RowCount first = new RowCount("2026-01-01", 1);

        NewRows.Taken later = take(stalled(first, new RowCount("2062-01-01", 2)), NOW, rows);
        NewRows.Taken atOnce = take(stalled(new RowCount("2062-01-01", 3)), NOW, rows);

        assertThat(dates(later)).containsExactly("2026-01-02", "2026-01-03");
        assertThat(later.watermark().value()).isEqualTo("2026-01-03");
        assertThat(later.warnings()).extracting(Warning::name).containsExactly("future-dated-data");
        assertThat(dates(atOnce)).containsExactly("2026-01-01", "2026-01-02", "2026-01-03");
    }

    private static Optional<Watermark> stalled(RowCount... counts) {
        return Optional.of(
                new Watermark("column day", "2062-01-01", new TreeSet<>(), new TreeSet<>(), List.of(counts)));
    }
}
