package org.waggle.driver.dataset.tables;

import java.io.File;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.SortedMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.SqliteFiles;
import org.waggle.common.storage.Storage;

/** A SQLite file or a folder of them, as a recipe names it. */
record SqliteSource(Storage storage, String text) {
    /** Returns whether an entry of {@code tables} is a SQLite file, whatever its extension. */
    boolean isFile() {
        if (!new TableSource(text).isPath() && !text.matches("(?i)[^`:]+\\.(sqlite3?|db3?)")) {
            return false;
        }
        return SqliteFiles.isDatabase(storage, storage.qualified(text));
    }

    /** Returns the file, which {@link #isFile} has recognized. */
    Path file() {
        return complete(storage.qualified(text));
    }

    /** Returns the databases of the folder by name, at least one. */
    SortedMap<String, Path> databases() {
        Path folder = storage.qualified(text);
        if (!storage.exists(folder)) {
            throw RunException.input("Cannot read databases %s: there is no such folder", text);
        }
        if (isFile()) {
            throw RunException.input("Invalid databases: %s (must be a folder; name a single file in tables)", text);
        }
        SortedMap<String, Path> files = SqliteFiles.list(storage, folder);
        if (files.isEmpty()) {
            throw RunException.input(
                    "Cannot read databases %s: it has no ID/ID.sqlite or ID.sqlite (name the folder that has them,"
                            + " such as spider/database or bird/dev_databases)",
                    text);
        }
        files.values().forEach(this::complete);
        return files;
    }

    /**
     * Returns the file, or throws if its -wal file is not empty. In WAL mode, that second file holds the latest
     * transactions.
     */
    private Path complete(Path file) {
        if (storage.length(LiteralPaths.withSuffix(linkTarget(file), "-wal")) > 0) {
            throw RunException.input(
                    "Cannot read %s: it has changes in its -wal file (close the programs that use it, or run: sqlite3"
                            + " %<s 'PRAGMA wal_checkpoint(TRUNCATE)')",
                    Storage.shown(file));
        }
        return file;
    }

    /** Follows local symbolic links, since SQLite keeps the -wal file beside their target. */
    private static Path linkTarget(Path file) {
        return "file".equals(file.toUri().getScheme())
                ? Storage.reading(
                        file,
                        () -> new Path(new File(file.toUri().getPath())
                                .getCanonicalFile()
                                .toURI()))
                : file;
    }

    /** Copies files into a folder, as {@code NAME.sqlite}. */
    void copy(Map<String, Path> files, Path folder) {
        files.forEach((name, source) -> {
            Path target = new Path(folder, name + ".sqlite");
            Storage.reading(source, () -> {
                try (InputStream in = storage.fileSystem(source).open(source)) {
                    return Storage.writing(target, () -> {
                        try (OutputStream out = storage.create(target)) {
                            return in.transferTo(out);
                        }
                    });
                }
            });
        });
    }
}
