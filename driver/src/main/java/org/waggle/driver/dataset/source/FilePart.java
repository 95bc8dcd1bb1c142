package org.waggle.driver.dataset.source;

import java.io.Serializable;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Consecutive bytes of a file: the lines that begin in them, or the whole file where it can't be cut.
 *
 * @param file its URI
 * @param start the first byte
 * @param length number of bytes
 * @param fileLength number of bytes of the whole file
 */
record FilePart(String file, long start, long length, long fileLength) implements Serializable {
    /** What opening a file counts, in bytes, when parts are dealt to tasks: as Spark has it. */
    private static final long OPENING = 4L << 20;

    /**
     * Cuts files into parts and deals them to tasks of about the same work, the way Spark does.
     *
     * @param mostBytes of a task
     * @param cores how many tasks run side by side
     * @return the parts of each task
     */
    static List<List<FilePart>> dealt(List<FileStatus> files, long mostBytes, int cores) {
        long all = files.stream().mapToLong(file -> file.getLen() + OPENING).sum();
        long most = Math.min(mostBytes, Math.max(OPENING, all / cores));
        List<FilePart> parts = new ArrayList<>();
        files.forEach(file -> parts.addAll(cut(file, most)));
        parts.sort(Comparator.comparingLong(FilePart::length).reversed());
        List<List<FilePart>> tasks = new ArrayList<>();
        long taken = most;
        for (FilePart part : parts) {
            if (taken + part.length > most) {
                tasks.add(new ArrayList<>());
                taken = 0;
            }
            tasks.get(tasks.size() - 1).add(part);
            taken += part.length + OPENING;
        }
        return tasks;
    }

    static List<FilePart> cut(FileStatus file, long most) {
        String uri = file.getPath().toUri().toString();
        List<FilePart> parts = new ArrayList<>();
        for (long start = 0; start < file.getLen(); start += most) {
            parts.add(new FilePart(uri, start, Math.min(most, file.getLen() - start), file.getLen()));
        }
        return parts;
    }

    Path path() {
        return new Path(URI.create(file));
    }

    boolean isFirst() {
        return start == 0;
    }

    boolean isWhole() {
        return length == fileLength;
    }
}
