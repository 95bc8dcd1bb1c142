package org.waggle.common.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;

/** Makes a file appear whole or not at all, by the means that its file system has (see {@link ReplaceMode}). */
final class AtomicFile {
    /** The prefix of temporary files' names. */
    static final String UNFINISHED = "_";

    private final Storage storage;
    private final Path path;
    private final FileSystem files;

    AtomicFile(Storage storage, Path path) {
        this.storage = storage;
        this.path = path;
        this.files = storage.fileSystem(path);
    }

    /** Creates or replaces the file. */
    void replace(Storage.FileWriter writer) throws IOException {
        if (mode() == ReplaceMode.CLOSED) {
            writer.write(path);
            return;
        }
        Path temporary = temporary();
        try {
            writer.write(temporary);
            settle(temporary);
        } finally {
            files.delete(temporary, false);
        }
    }

    /** Returns where the content is: at the file's path, unless a writer is between its renames or was killed there. */
    Path current() throws IOException {
        return mode() == ReplaceMode.SWAPPED && !files.exists(path) && files.exists(replaced()) ? replaced() : path;
    }

    /** Deletes the file, or a folder with all that it holds. */
    void delete() throws IOException {
        if (mode() == ReplaceMode.SWAPPED) {
            files.delete(replaced(), false);
        }
        Deletion.delete(files, path);
    }

    /** Creates the file, or throws Hadoop's or Java's {@code FileAlreadyExistsException}. */
    void create(byte[] bytes) throws IOException {
        if (files instanceof RawLocalFileSystem local) {
            // Hadoop checks and then renames, so two writers could win.
            java.nio.file.Path file = local.pathToFile(path).toPath();
            storage.umask(path).createFile(file);
            try {
                Files.write(file, bytes, StandardOpenOption.WRITE);
            } catch (IOException e) {
                // A full disk still takes the empty file, which would keep all later writers out.
                Files.deleteIfExists(file);
                throw e;
            }
        } else if (renamesAtomically()) {
            Path temporary = temporary();
            try {
                write(storage.open(temporary, storage.umask(path), false), bytes);
                rename(temporary, Options.Rename.NONE);
            } finally {
                files.delete(temporary, false);
            }
        } else if (files.hasPathCapability(path, PutIfAbsent.OPTION)) {
            PutIfAbsent.put(files, path, bytes);
        } else {
            write(storage.open(path, storage.umask(path), false), bytes);
        }
    }

    /**
     * Returns the staging path for an atomic, abortable write. This is the final path if files appear on close and
     * streams can be aborted, and otherwise a temporary path.
     */
    Path stagingPath() throws IOException {
        boolean inPlace =
                !renamesAtomically() && files.hasPathCapability(path, CommonPathCapabilities.ABORTABLE_STREAM);
        return inPlace ? path : temporary();
    }

    /** Moves a closed file from its staging path to its final path. */
    void settle(Path place) throws IOException {
        if (renamesAtomically()) {
            moveOver(place);
        } else if (mode() == ReplaceMode.SWAPPED) {
            setAside();
            moveIn(place);
            files.delete(replaced(), false);
        } else if (!place.equals(path)) {
            files.delete(path, false);
            moveIn(place);
        }
    }

    private void setAside() throws IOException {
        if (files.exists(path)) {
            files.delete(replaced(), false);
            if (!files.rename(path, replaced()) && !files.exists(replaced()) && files.exists(path)) {
                throw new IOException("%s cannot be renamed".formatted(path.getName()));
            }
        }
    }

    private void moveIn(Path place) throws IOException {
        // A concurrent writer of the same file may have renamed its copy first.
        if (!files.rename(place, path) && !files.exists(path)) {
            throw new IOException("%s cannot be renamed".formatted(place.getName()));
        }
        files.delete(place, false);
    }

    /** Aborts a write, without removing a file that another writer committed. */
    void giveUp(FSDataOutputStream out, Path place) throws IOException {
        if (place.equals(path)) {
            out.abort();
        }
        try (out) {
            // Only closes the stream.
        } finally {
            if (!place.equals(path)) {
                storage.delete(place);
            }
        }
    }

    /** Writes bytes durably, and closes the stream. */
    static void write(FSDataOutputStream out, byte[] bytes) throws IOException {
        // HDFS throws a failed write's exception again on closing, and an exception cannot suppress itself.
        try {
            out.write(bytes);
            out.hsync();
        } finally {
            out.close();
        }
    }

    private boolean renamesAtomically() {
        return mode() == ReplaceMode.RENAMED;
    }

    private ReplaceMode mode() {
        return ReplaceMode.of(files.getUri().getScheme());
    }

    private Path replaced() {
        return new Path(path.getParent(), UNFINISHED + path.getName() + ".replaced");
    }

    private Path temporary() {
        return new Path(path.getParent(), UNFINISHED + path.getName() + "." + UUID.randomUUID());
    }

    private void moveOver(Path source) throws IOException {
        if (files instanceof RawLocalFileSystem local) {
            Files.move(
                    local.pathToFile(source).toPath(), local.pathToFile(path).toPath(), StandardCopyOption.ATOMIC_MOVE);
        } else if (!Storage.DRIVER.equals(path.toUri().getScheme())) {
            rename(source, Options.Rename.OVERWRITE);
        } else if (!files.rename(source, path)) {
            throw new IOException("%s cannot be renamed".formatted(source.getName()));
        }
    }

    private void rename(Path source, Options.Rename option) throws IOException {
        FileContext.getFileContext(path.toUri(), storage.configuration()).rename(source, path, option);
    }
}
