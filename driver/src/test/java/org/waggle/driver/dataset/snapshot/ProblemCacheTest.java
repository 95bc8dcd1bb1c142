package org.waggle.driver.dataset.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.Storage;

class ProblemCacheTest {
    private static final Storage STORAGE = new Storage(new Configuration());
    private static final String RUBRIC = "Award a point. ".repeat(700);

    @TempDir
    private File folder;

    private int reads;

    @Test
    void theCacheKeepsWhatFitsAndForgetsTheEldest() throws IOException {
        IntFunction<Problem> rows = row -> new Problem("id" + row, "prompt " + row, "é" + row, Map.of());
        Path file = written(2500, rows);
        ProblemReader reader = ProblemReader.open(STORAGE, file);
        long kept = reader.read(STORAGE, 1).bytes() + reader.read(STORAGE, 2).bytes();
        ProblemCache cache = new ProblemCache(kept * 4 / 3 + 1);

        for (int row = 0; row < 2500; row += 100) {
            assertThat(problem(cache, file, row)).isEqualTo(rows.apply(row));
        }

        assertThat(reads).as("the footer and three row groups").isEqualTo(4);
        problem(cache, file, 1000);
        assertThat(reads).isEqualTo(4);
        problem(cache, file, 0);
        assertThat(reads).isEqualTo(5);
    }

    @Test
    void textThatCompressesWellCountsWithItsDecodedSize() throws IOException {
        Path file = written(300, row -> new Problem("id" + row, "prompt", "", Map.of("rubric", row + RUBRIC)));

        assertThat(STORAGE.length(file)).isLessThan(100_000);
        assertThat(bytes(file, 300)).isBetween(300L * RUBRIC.length(), 330L * RUBRIC.length());
    }

    @Test
    void aValueThatRowsShareIsHeldOnceInEachRowGroup() throws IOException {
        Path file = written(300, row -> new Problem("id" + row, "prompt", "", Map.of("rubric", RUBRIC)));
        ProblemCache cache = new ProblemCache(Long.MAX_VALUE);

        for (int row = 0; row < 300; row++) {
            assertThat(problem(cache, file, row).extra()).containsEntry("rubric", RUBRIC);
        }

        assertThat(bytes(file, 300)).isBetween(3L * RUBRIC.length(), 10L * RUBRIC.length());
    }

    @Test
    void rowGroupsThatExceedTheCacheAreReadOnceInOrder() throws IOException {
        Path file = written(2000, row -> new Problem("id" + row, "prompt", "", Map.of()));
        ProblemCache cache = new ProblemCache(4);

        for (int row = 0; row < 2000; row++) {
            problem(cache, file, row);
        }

        assertThat(reads).isEqualTo(3);
    }

    /** Returns what the footer and all row groups of a file count in a cache. */
    private static long bytes(Path file, int rows) {
        ProblemReader reader = ProblemReader.open(STORAGE, file);
        return reader.bytes()
                + IntStream.rangeClosed(0, reader.locate(rows - 1).group())
                        .mapToLong(group -> reader.read(STORAGE, group).bytes())
                        .sum();
    }

    private Problem problem(ProblemCache cache, Path file, int row) {
        return cache.problem("contents", file, row, () -> {
            reads++;
            return STORAGE;
        });
    }

    private Path written(int count, IntFunction<Problem> rows) throws IOException {
        Path path = new Path(folder.toString(), "train.parquet");
        try (RowGroupWriter file = new RowGroupWriter(STORAGE, path)) {
            for (int row = 0; row < count; row++) {
                file.write(rows.apply(row));
            }
            file.finish();
        }
        return path;
    }
}
