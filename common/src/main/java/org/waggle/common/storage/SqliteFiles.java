package org.waggle.common.storage;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/** Finds SQLite databases. In a folder, the one named ID is {@code ID/ID.sqlite} or {@code ID.sqlite}. */
public final class SqliteFiles {
    private static final List<String> EXTENSIONS = List.of(".sqlite", ".sqlite3", ".db");
    private static final Pattern EXTENSION = Pattern.compile("(?i)\\.(sqlite3?|db)$");
    private static final byte[] HEADER = "SQLite format 3\0".getBytes(StandardCharsets.US_ASCII);

    private SqliteFiles() {}

    /** Returns whether a path is a file that starts with SQLite's header. */
    public static boolean isDatabase(Storage storage, Path file) {
        return storage.exists(file)
                && Storage.reading(file, () -> storage.fileSystem(file).getFileStatus(file))
                        .isFile()
                && Arrays.equals(storage.read(file, HEADER.length), HEADER);
    }

    /** Returns a file's name without SQLite's usual extensions. */
    public static String name(Path file) {
        return EXTENSION.matcher(file.getName()).replaceFirst("");
    }

    /**
     * Returns the path of the database with the given id in a folder; empty if there is none, or if the id is not a
     * safe file name.
     */
    public static Optional<Path> find(Storage storage, Path folder, String id) {
        if (!id.matches("[^./\\\\:\\p{Cntrl}][^/\\\\:\\p{Cntrl}]{0,240}")) {
            return Optional.empty();
        }
        return Stream.of(new Path(folder, id), folder)
                .flatMap(parent -> EXTENSIONS.stream().map(extension -> new Path(parent, id + extension)))
                .filter(storage::exists)
                .findFirst();
    }

    /** Returns all databases of a folder, by name. */
    public static SortedMap<String, Path> list(Storage storage, Path folder) {
        SortedMap<String, Path> files = new TreeMap<>();
        for (FileStatus entry : storage.list(folder)) {
            String id = entry.isDirectory() ? entry.getPath().getName() : name(entry.getPath());
            find(storage, folder, id).ifPresent(file -> files.put(id, file));
        }
        return files;
    }
}
