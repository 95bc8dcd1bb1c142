package org.waggle.driver.dataset.incremental;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.NewDataRecipe.Modified;
import org.waggle.common.recipe.NewDataRecipe.Partition;
import org.waggle.common.warning.Warning;

class NewFilesTest {
    private static final Instant NOW = Instant.parse("2026-01-02T00:00:00Z");

    private static FileStatus file(String path, Duration age) {
        long modified = NOW.minus(age).toEpochMilli();
        return new FileStatus(1, false, 1, 1, modified, new Path("hdfs://host/data/" + path));
    }

    private static NewFiles.Taken take(NewDataRecipe rule, Optional<Watermark> watermark, FileStatus... files) {
        return new NewFiles(rule, NOW).since(watermark, List.of(files));
    }

    private static List<String> names(NewFiles.Taken taken) {
        return taken.files().stream().map(file -> file.getPath().getName()).toList();
    }

    @Test
    void whatWasChangedAfterTheWatermarkIsNew() {
        FileStatus old = file("a", Duration.ofHours(2));
        FileStatus late = file("b", Duration.ofHours(1));
        NewFiles.Taken first = take(new Modified(0), Optional.empty(), old);

        NewFiles.Taken second = take(new Modified(0), Optional.of(first.watermark()), old, late);

        assertThat(names(first)).containsExactly("a");
        assertThat(names(second)).containsExactly("b");
        assertThat(second.watermark().value()).isEqualTo(String.valueOf(late.getModificationTime()));
    }

    @Test
    void filesOfTheVeryTimeOfTheWatermarkAreTakenOnce() {
        FileStatus one = file("a", Duration.ofHours(1));
        FileStatus other = file("b", Duration.ofHours(1));
        FileStatus third = file("c", Duration.ofHours(1));
        NewFiles.Taken first = take(new Modified(0), Optional.empty(), one);
        NewFiles.Taken second = take(new Modified(0), Optional.of(first.watermark()), one, other);
        NewFiles.Taken last = take(new Modified(0), Optional.of(second.watermark()), one, other, third);

        assertThat(names(second)).containsExactly("b");
        assertThat(names(last)).containsExactly("c");
        assertThat(last.watermark().files()).hasSize(3);
    }

    @Test
    void everyFileIsTakenOnceInWhateverOrderTheyArrive() {
        for (NewDataRecipe rule : List.of(new Modified(0), new Partition("day", false))) {
            for (int stride = 1; stride < 13; stride++) {
                List<FileStatus> present = new ArrayList<>();
                Optional<Watermark> stored = Optional.empty();
                for (int night = 1; night < 13; night++) {
                    int day = night * stride % 13;
                    FileStatus arrived = file("day=" + day + "/part-" + day, Duration.ofDays(day / 2));
                    present.add(arrived);
                    // A retention policy keeps the last five.
                    List<FileStatus> kept = present.subList(Math.max(0, night - 5), night);

                    NewFiles.Taken taken = new NewFiles(rule, NOW).since(stored, kept);

                    assertThat(taken.files()).containsExactly(arrived);
                    assertThat(taken.watermark().consumed()).hasSize((rule instanceof Partition ? 2 : 1) * kept.size());
                    stored = Optional.of(Watermark.parse(taken.watermark().json(), "a run"));
                }
            }
        }
    }

    @Test
    void filesAddedToAPartitionThatWasReadAreTakenOnce() {
        for (int stride = 1; stride < 13; stride++) {
            List<FileStatus> present = new ArrayList<>();
            Optional<Watermark> stored = Optional.empty();
            for (int night = 1; night < 13; night++) {
                int n = night * stride % 13;
                // One value is a prefix of another, and all files have the same name and size.
                String day = List.of("1", "1-1", "10").get(n % 3);
                FileStatus arrived = file("day=%s/hour=%d/part-0".formatted(day, n), Duration.ofDays(n));
                present.add(arrived);

                NewFiles.Taken taken = new NewFiles(new Partition("day", false), NOW).since(stored, present);

                assertThat(taken.files()).containsExactly(arrived);
                assertThat(taken.warnings()).isEmpty();
                stored = Optional.of(Watermark.parse(taken.watermark().json(), "a run"));
            }
        }
    }

    @Test
    void aRewrittenPartitionIsSkippedWithAWarningButACopiedOneIsNotNew() {
        Partition rule = new Partition("day", false);
        Watermark read = take(rule, Optional.empty(), file("day=1/a", Duration.ZERO), file("day=2/a", Duration.ZERO))
                .watermark();
        FileStatus[] files = {
            file("day=1/compacted", Duration.ZERO),
            file("copy/day=2/a", Duration.ofDays(1)),
            file("day=3/b", Duration.ZERO)
        };

        NewFiles.Taken taken = take(rule, Optional.of(read), files);

        assertThat(names(taken)).containsExactly("b");
        assertThat(taken.warnings())
                .extracting(Warning::line)
                .singleElement()
                .asString()
                .startsWith("warning: Skipped partitions that were rewritten after a run read them: day=1 (");
        assertThat(taken.skipped().partitions()).containsExactly("day=1");
        assertThat(take(rule, Optional.of(taken.watermark()), files).warnings()).isEmpty();
    }

    @Test
    void onlyFilesDatedMoreThanADayAheadAreReported() {
        NewFiles.Taken taken = take(
                new Modified(0), Optional.empty(), file("a", Duration.ofHours(-23)), file("b", Duration.ofHours(-25)));

        assertThat(taken.files()).isEmpty();
        assertThat(taken.warnings())
                .extracting(Warning::message)
                .singleElement()
                .asString()
                .contains("in the future: hdfs://host/data/b (");
    }

    @Test
    void partitionsOfAWatermarkThatListsNoFilesStayConsumed() throws IOException {
        for (String listed : List.of("", ", \"consumed\": [\"1\"]")) {
            String json = "{\"by\": \"partition day\", \"value\": \"1\", \"files\": []%s}".formatted(listed);
            Watermark stored = Watermark.parse(new ObjectMapper().readTree(json), "a run");

            NewFiles.Taken taken = take(
                    new Partition("day", false),
                    Optional.of(stored),
                    file("day=1/a", Duration.ZERO),
                    file("day=2/b", Duration.ZERO));

            assertThat(names(taken)).containsExactly("b");
            assertThat(taken.warnings()).isEmpty();
        }
    }

    @Test
    void filesBeforeTheWatermarkOfAnEarlierReleaseStayConsumed() throws IOException {
        FileStatus old = file("a", Duration.ofHours(3));
        FileStatus added = file("b", Duration.ofHours(1));
        String json =
                "{\"by\": \"modified\", \"value\": \"%d\", \"files\": []}".formatted(old.getModificationTime() + 1);
        Watermark stored = Watermark.parse(new ObjectMapper().readTree(json), "a run");

        NewFiles.Taken taken = take(new Modified(0), Optional.of(stored), old, added);

        assertThat(names(taken)).containsExactly("b");
        assertThat(names(take(new Modified(0), Optional.of(taken.watermark()), old, added)))
                .isEmpty();
    }

    @Test
    void whatMayStillBeWrittenIsLeft() {
        FileStatus young = file("a", Duration.ofMinutes(9));
        FileStatus settled = file("b", Duration.ofMinutes(10));

        NewFiles.Taken taken = take(new Modified(10), Optional.empty(), young, settled);

        assertThat(names(taken)).containsExactly("b");
        assertThat(names(take(new Modified(0), Optional.of(taken.watermark()), young, settled)))
                .containsExactly("a");
    }

    @Test
    void withoutNewFilesTheWatermarkStays() {
        FileStatus old = file("a", Duration.ofHours(2));
        Watermark watermark = take(new Modified(0), Optional.empty(), old).watermark();

        assertThat(take(new Modified(0), Optional.of(watermark), old).watermark())
                .isEqualTo(watermark);
        assertThat(take(new Modified(60), Optional.empty(), file("b", Duration.ZERO))
                        .files())
                .isEmpty();
    }

    @Test
    void partitionsAreTakenInTheOrderOfTheirValues() {
        FileStatus first = file("date=2026-01-01/x", Duration.ofDays(1));
        FileStatus second = file("date=2026-01-02/hour=1/y", Duration.ofDays(9));
        Partition rule = new Partition("date", false);
        Watermark watermark = take(rule, Optional.empty(), first).watermark();

        NewFiles.Taken taken = take(rule, Optional.of(watermark), first, second);

        assertThat(watermark.by()).isEqualTo("partition date");
        assertThat(watermark.value()).isEqualTo("2026-01-01");
        assertThat(names(taken)).containsExactly("y");
        assertThat(names(take(rule, Optional.of(taken.watermark()), first, second)))
                .isEmpty();
    }

    @Test
    void theNewestPartitionIsLeftUntilAnotherFollows() {
        FileStatus first = file("date=2026-01-01/x", Duration.ofDays(1));
        FileStatus second = file("date=2026-01-02/y", Duration.ofDays(1));
        Partition rule = new Partition("date", true);

        assertThat(names(take(rule, Optional.empty(), first))).isEmpty();
        assertThat(names(take(rule, Optional.empty(), first, second))).containsExactly("x");
    }

    @Test
    void aFileOutsideOfAnyPartitionIsRefused() {
        assertThatThrownBy(() -> take(new Partition("date", false), Optional.empty(), file("x", Duration.ZERO)))
                .isInstanceOf(RunException.class)
                .hasMessage(
                        "Cannot use hdfs://host/data/x: it is not in a partition folder date=… (see scheduled.new-data)");
    }

    @Test
    void theWatermarkOfAnotherRuleIsRefused() {
        Watermark watermark = new Watermark("partition date", "2026-01-01", new TreeSet<>());

        assertThatThrownBy(() -> take(new Modified(0), Optional.of(watermark)))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid scheduled.new-data: by modified (must be by partition date, as when the series"
                        + " started; or start a new series)");
    }
}
