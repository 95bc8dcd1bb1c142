package org.waggle.driver.dataset.reader;

import java.io.Serializable;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * A byte range of a file. It covers the lines that start in it; if the file is not splittable, the first part covers
 * all of it.
 *
 * @param file the file's URI
 * @param start the offset of the first byte
 * @param length the range's length in bytes
 * @param fileLength the whole file's length in bytes
 */
public record FilePart(String file, long start, long length, long fileLength) implements Serializable {
    /** The cost of opening a file, in bytes, when balancing tasks. Equal to Spark's default. */
    private static final long OPENING = 4L << 20;

    /**
     * Splits files into parts and packs them into tasks of similar size, as Spark does.
     *
     * @param maxBytes the maximum bytes per task
     * @param cores the number of concurrent tasks
     * @return the parts of each task
     */
    public static List<List<FilePart>> partition(List<FileStatus> files, long maxBytes, int cores) {
        long all = files.stream().mapToLong(file -> file.getLen() + OPENING).sum();
        long max = Math.min(maxBytes, Math.max(OPENING, all / cores));
        List<FilePart> parts = new ArrayList<>();
        files.forEach(file -> parts.addAll(split(file, max)));
        parts.sort(Comparator.comparingLong(FilePart::length).reversed());
        List<List<FilePart>> tasks = new ArrayList<>();
        long taken = max;
        for (FilePart part : parts) {
            if (taken + part.length > max) {
                tasks.add(new ArrayList<>());
                taken = 0;
            }
            tasks.get(tasks.size() - 1).add(part);
            taken += part.length + OPENING;
        }
        return tasks;
    }

    /** Splits a file into parts of at most {@code max} bytes; an empty file has none. */
    public static List<FilePart> split(FileStatus file, long max) {
        String uri = file.getPath().toUri().toString();
        List<FilePart> parts = new ArrayList<>();
        for (long start = 0; start < file.getLen(); start += max) {
            parts.add(new FilePart(uri, start, Math.min(max, file.getLen() - start), file.getLen()));
        }
        return parts;
    }

    /** Returns the file's URI as a Hadoop path. */
    public Path path() {
        return new Path(URI.create(file));
    }

    /** Returns whether the part starts at the file's first byte. */
    public boolean isFirst() {
        return start == 0;
    }

    boolean isWhole() {
        return length == fileLength;
    }
}
