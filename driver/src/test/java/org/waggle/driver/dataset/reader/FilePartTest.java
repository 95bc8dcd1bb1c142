package org.waggle.driver.dataset.reader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;

class FilePartTest {
    private static final long MEGABYTE = 1L << 20;

    private static List<FileStatus> files(long... megabytes) {
        return Arrays.stream(megabytes)
                .mapToObj(
                        length -> new FileStatus(length * MEGABYTE, false, 1, MEGABYTE, 0, new Path("/data/" + length)))
                .toList();
    }

    private static List<List<Long>> lengths(List<List<FilePart>> tasks) {
        return tasks.stream()
                .map(task -> task.stream().map(part -> part.length() / MEGABYTE).toList())
                .toList();
    }

    @Test
    void aLargeFileIsReadByAllCores() {
        assertThat(lengths(FilePart.partition(files(196), 128 * MEGABYTE, 4)))
                .containsExactly(List.of(50L), List.of(50L), List.of(50L), List.of(46L));
    }

    @Test
    void noTaskReadsMoreThanItMay() {
        assertThat(lengths(FilePart.partition(files(300), 128 * MEGABYTE, 1)))
                .containsExactly(List.of(128L), List.of(128L), List.of(44L));
    }

    @Test
    void smallFilesShareATask() {
        assertThat(lengths(FilePart.partition(files(1, 2, 3, 0), 128 * MEGABYTE, 1)))
                .containsExactly(List.of(3L, 2L, 1L));
    }
}
