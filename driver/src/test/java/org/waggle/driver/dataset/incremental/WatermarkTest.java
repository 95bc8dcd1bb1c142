package org.waggle.driver.dataset.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.SourceFile;

class WatermarkTest {
    private static FileStatus file(String name, long bytes, long modified) {
        return new FileStatus(bytes, false, 1, 1, modified, new Path("/sums/" + name));
    }

    private static List<String> below(Watermark watermark, FileStatus... files) {
        return watermark.below(new DataOrigin.Files(List.of(files), List.of())).stream()
                .flatMap(rows -> rows.files().stream())
                .map(SourceFile::path)
                .toList();
    }

    @Test
    void withoutFingerprintsAllEarlierFilesWereRead() {
        assertThat(below(new Watermark("modified", "5000", new TreeSet<>()), file("a", 1, 5000), file("b", 1, 5001)))
                .containsExactly("/sums/a");
    }

    @Test
    void aFileThatArrivedWithAnOldTimeWasNotRead() {
        assertThat(below(new Watermark("modified", "5000", new TreeSet<>(List.of("f4d6"))), file("a", 1, 10)))
                .isEmpty();
    }

    /** The fingerprint is from a series of 0.3.0. */
    @Test
    void aPartitionWasReadExceptForAddedFilesUnlessItWasCompacted() {
        Watermark day = new Watermark("partition day", "1", new TreeSet<>(List.of("1", "1/f4d6452cd0d6c42c")));
        FileStatus other = file("day=1/other.jsonl", 9, 0);

        assertThat(below(day, file("day=0/a", 1, 0), file("day=1/rows.jsonl", 1710, 0), other, file("day=2/a", 1, 0)))
                .containsExactly("/sums/day=1/rows.jsonl");
        assertThat(below(day, other)).containsExactly("/sums/day=1/other.jsonl");
    }
}
