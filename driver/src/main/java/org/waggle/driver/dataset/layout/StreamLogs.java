package org.waggle.driver.dataset.layout;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.layout.DataFile.Use;
import org.waggle.driver.dataset.reader.LogEntry;

/**
 * The logs of streaming queries, whose output folders keep the files of failed batches. As in Spark, a log does not
 * apply to a subfolder that is read alone.
 */
public final class StreamLogs {
    public static final String UNCOMMITTED = "not committed by the streaming query";

    private static final Pattern BATCH = Pattern.compile("(.*)/_spark_metadata/([0-9]{1,18})(\\.compact)?");

    private final Map<String, Set<String>> committedNames = new HashMap<>();

    /** Finds the logs among all files below a folder, hidden ones included. */
    public StreamLogs(Storage storage, List<FileStatus> files) {
        Map<String, TreeMap<Long, Path>> batches = new HashMap<>();
        for (FileStatus file : files) {
            Matcher batch = BATCH.matcher(file.getPath().toString());
            if (batch.matches()) {
                batches.computeIfAbsent(batch.group(1), folder -> new TreeMap<>(Comparator.reverseOrder()))
                        .put(Long.valueOf(batch.group(2)), file.getPath());
            }
        }
        batches.forEach((folder, log) -> committedNames.put(folder, committed(storage, log.values())));
    }

    /** Returns the file, marked as not to be read if a log lacks it. */
    public DataFile apply(DataFile file) {
        Path path = file.status().getPath();
        boolean isUncommitted = file.use() != Use.NO_DATA
                && Stream.iterate(path.getParent(), Objects::nonNull, Path::getParent)
                        .map(folder -> committedNames.get(folder.toString()))
                        .anyMatch(names -> names != null && !names.contains(path.getName()));
        return isUncommitted ? file.as(Use.NO_DATA, UNCOMMITTED) : file;
    }

    /** Returns the names of a stream's files. They are unique, and unlike the logged paths, survive a move. */
    private static Set<String> committed(Storage storage, Iterable<Path> newestFirst) {
        Set<String> names = new HashSet<>();
        for (Path batch : newestFirst) {
            // The first line is the log's version.
            new String(storage.read(batch), StandardCharsets.UTF_8)
                    .lines()
                    .skip(1)
                    .forEach(line -> names.add(new LogEntry(batch, line).fileName("/path")));
            if (batch.getName().endsWith(".compact")) {
                break;
            }
        }
        return names;
    }
}
