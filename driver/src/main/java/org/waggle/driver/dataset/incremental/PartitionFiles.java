package org.waggle.driver.dataset.incremental;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;

/** The files that are now in the partition folder {@code name=value}, compared with those that a run has read. */
record PartitionFiles(String name, String value, List<FileStatus> files) {
    /** Returns whether no run has read this partition. */
    boolean isNew(Watermark watermark) {
        return value.compareTo(watermark.value()) > 0 || watermark.lacks(value);
    }

    /** Returns the files that no run has read. */
    List<FileStatus> added(Watermark watermark) {
        if (isNew(watermark)) {
            return files;
        }
        Set<String> read = read(watermark);
        return files.stream()
                .filter(file -> SeriesMigration.lacks(read, key(file)))
                .toList();
    }

    /** Returns whether files were replaced, as by compaction. The added ones then repeat rows that were read. */
    boolean isRewritten(Watermark watermark) {
        return !added(watermark).isEmpty() && !keys().containsAll(read(watermark));
    }

    /** Returns the entries of {@link Watermark#consumed} that mark this partition and its files as read. */
    Set<String> keys() {
        return Stream.concat(Stream.of(value), files.stream().map(this::key)).collect(Collectors.toSet());
    }

    private Set<String> read(Watermark watermark) {
        return watermark.consumed().subSet(value + "/", value + "/" + Character.MAX_VALUE);
    }

    /** Leaves out the folders above the partition and the modification time, which copying a dataset changes. */
    private String key(FileStatus file) {
        String path = file.getPath().toString();
        String inside = path.substring(path.lastIndexOf("/" + name + "=" + value + "/"));
        return value + "/" + Watermark.fingerprint(inside + "/" + file.getLen());
    }
}
