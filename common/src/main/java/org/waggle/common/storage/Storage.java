package org.waggle.common.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSError;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.client.HdfsClientConfigKeys;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * Wraps Hadoop file systems with two guarantees: small files are written atomically, and one of several concurrent
 * writers wins. The mechanism depends on the file system (see {@link AtomicFile}); {@link #weakness} warns where writes
 * are not atomic.
 *
 * <p>Every failure is a {@link RunException} that names the path.
 */
public final class Storage {
    /** The scheme under which executors reach local files of the driver. Renaming there replaces a file atomically. */
    public static final String DRIVER = "driver";

    private static final String LOCAL = "file";

    private final Configuration configuration;
    private final Configuration local;

    /**
     * Creates storage from a Hadoop configuration. Local files get no {@code .crc} files, which would prevent appending
     * and confuse other programs.
     *
     * @param base Hadoop's settings; copied
     */
    public Storage(Configuration base) {
        configuration = new Configuration(base);
        configuration.setClassLoader(Connectors.classLoader());
        // Otherwise an open log fails when it loses a datanode and no replacement is available.
        configuration.setBoolean(HdfsClientConfigKeys.BlockWrite.ReplaceDatanodeOnFailure.BEST_EFFORT_KEY, true);
        local = new Configuration(configuration);
        local.set("fs.file.impl", PlainLocalFileSystem.class.getName());
        // Hadoop's cache ignores settings, so it would return the first local file system created.
        local.setBoolean("fs.file.impl.disable.cache", true);
    }

    /** Hadoop's settings; not a copy. */
    public Configuration configuration() {
        return configuration;
    }

    /**
     * Returns Hadoop's settings for a path. Do not use a local path's settings for other paths: S3A buffers in local
     * files, and needs Hadoop's own local file system.
     */
    public Configuration configuration(Path path) {
        String scheme = path.toUri().getScheme();
        String named = scheme == null ? FileSystem.getDefaultUri(configuration).getScheme() : scheme;
        return LOCAL.equals(named) ? local : configuration;
    }

    /** The file system of a path; shared, never to be closed. */
    public FileSystem fileSystem(Path path) {
        return Connectors.open(path, configuration(path));
    }

    /**
     * Makes a user's path absolute, because executors have other working directories.
     *
     * @throws RunException if the path is invalid
     */
    public Path qualified(String path) {
        Path written = parsed(path);
        return fileSystem(written).makeQualified(written);
    }

    private static Path parsed(String path) {
        try {
            return new Path(path);
        } catch (IllegalArgumentException e) {
            throw RunException.input("Invalid path: '%s' (must be a path or a URI: %s)", path, reason(e));
        }
    }

    /** Formats a path for messages. Local paths lose their scheme, and are relative if inside the working directory. */
    public static String shown(Path path) {
        String scheme = path.toUri().getScheme();
        if (!LOCAL.equals(scheme) && !DRIVER.equals(scheme)) {
            return path.toString();
        }
        String local = path.toUri().getPath();
        String here = UserEnvironment.current().file("") + "/";
        return local.startsWith(here) ? local.substring(here.length()) : local;
    }

    /** Returns whether a file or folder exists. */
    public boolean exists(Path path) {
        return reading(path, () -> fileSystem(path).exists(path));
    }

    /** Length of a file in bytes; -1 if there is none. */
    public long length(Path path) {
        return status(path).map(FileStatus::getLen).orElse(-1L);
    }

    /** Returns a file's modification time in epoch milliseconds, by the store's clock; empty if it is missing. */
    public OptionalLong writtenMillis(Path path) {
        return status(path).stream().mapToLong(FileStatus::getModificationTime).findFirst();
    }

    private Optional<FileStatus> status(Path path) {
        return reading(path, () -> {
            try {
                return Optional.of(fileSystem(path).getFileStatus(path));
            } catch (FileNotFoundException e) {
                return Optional.empty();
            }
        });
    }

    /** Reads a whole file into memory. */
    public byte[] read(Path path) {
        return reading(path, () -> {
            try (FSDataInputStream in = fileSystem(path).open(path)) {
                return in.readAllBytes();
            }
        });
    }

    /** Reads up to {@code max} bytes from the start of a file. */
    public byte[] read(Path path, int max) {
        return reading(path, () -> {
            try (FSDataInputStream in = fileSystem(path).open(path)) {
                return in.readNBytes(max);
            }
        });
    }

    /** Lists a folder, sorted by name; empty if it does not exist. */
    public List<FileStatus> list(Path folder) {
        return reading(folder, () -> {
            try {
                List<FileStatus> found =
                        new ArrayList<>(Arrays.asList(fileSystem(folder).listStatus(folder)));
                found.sort(Comparator.comparing(status -> status.getPath().getName()));
                return found;
            } catch (FileNotFoundException e) {
                return List.<FileStatus>of();
            }
        });
    }

    /** As {@link #list}, but any {@code max} entries at most, which bounds memory for folders that others can fill. */
    public List<FileStatus> listSome(Path folder, int max) {
        return reading(folder, () -> FolderEntries.some(fileSystem(folder), folder, max));
    }

    /** Returns a data loss warning if the folder's file system cannot replace files atomically; otherwise empty. */
    public String weakness(Path folder) {
        String scheme = fileSystem(folder).getUri().getScheme();
        return ReplaceMode.of(scheme) == ReplaceMode.EMPTIED
                ? "%s: truncates a file before overwriting it, so a kill at that moment can lose metrics.jsonl or a series' promoted.json; hdfs:, s3a: and gs: don't"
                        .formatted(scheme)
                : "";
    }

    /** Creates a folder and its parents, unless they exist. */
    public void makeFolder(Path folder) {
        writing(folder, () -> {
            if (!fileSystem(folder).mkdirs(folder)) {
                throw new IOException("the folder cannot be created");
            }
            return folder;
        });
    }

    /** Sets the permissions of a file or folder. */
    public void setPermission(Path path, FsPermission permission) {
        writing(path, () -> {
            fileSystem(path).setPermission(path, permission);
            return path;
        });
    }

    /** Deletes a file or folder recursively, if it exists. */
    public void delete(Path path) {
        writing(path, () -> fileSystem(path).delete(path, true));
    }

    /** Copies a file, or a folder to a path that does not exist yet. */
    public void copy(Path from, Path to) {
        writing(to, () -> FileUtil.copy(fileSystem(from), from, fileSystem(to), to, false, configuration()));
    }

    /** Moves a file within its file system, replacing any at the target. This is not atomic. */
    public void move(Path from, Path to) {
        delete(to);
        writing(to, () -> {
            if (!fileSystem(from).rename(from, to)) {
                throw new IOException(
                        "%s cannot be moved there (check the folder's permissions)".formatted(shown(from)));
            }
            return to;
        });
    }

    /** Opens a file for writing, overwriting any existing one. */
    public FSDataOutputStream create(Path path) {
        return writing(path, () -> fileSystem(path).create(path, true));
    }

    /** Atomically creates or replaces a small file. */
    public void replace(Path path, byte[] bytes) {
        replaceBy(path, target -> AtomicFile.write(fileSystem(target).create(target, true), bytes));
    }

    /**
     * Atomically creates or replaces a file of any size.
     *
     * @param writer writes and closes the path it is given, which may be temporary
     */
    public void replaceBy(Path path, FileWriter writer) {
        writing(path, () -> {
            new AtomicFile(this, path).replace(writer);
            return path;
        });
    }

    /** Writes one file. */
    public interface FileWriter {
        /** Writes and closes a file of that name. */
        void write(Path path) throws IOException;
    }

    /**
     * Creates a small file unless it exists; one of several concurrent writers wins. The parent folder must exist. On a
     * local disk, readers may see the file before its content.
     *
     * @return whether this call created the file
     */
    public boolean putOnce(Path path, byte[] bytes) {
        return writing(path, () -> {
            try {
                new AtomicFile(this, path).create(bytes);
                return true;
            } catch (FileAlreadyExistsException | java.nio.file.FileAlreadyExistsException e) {
                return false;
            }
        });
    }

    /** Returns whether a path names a temporary file, still being written or left by a killed writer. */
    public static boolean isTemporary(Path path) {
        return path.getName().startsWith(AtomicFile.UNFINISHED);
    }

    /** An I/O operation. */
    public interface Work<T> {
        /** Runs the operation. */
        T run() throws IOException;
    }

    /** Runs a read, converting I/O errors to a {@code RunException} that names the file. */
    public static <T> T reading(Path path, Work<T> work) {
        try {
            return work.run();
        } catch (FileNotFoundException e) {
            throw new RunException(FailureKind.INPUT, "Cannot read " + Term.path(path) + ": there is no such file", e);
        } catch (IOException | FSError e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot read %s: %s".formatted(Term.path(path), reason(e)), e);
        }
    }

    /** Runs a write, converting I/O errors to a {@code RunException} that names the file. */
    public static <T> T writing(Path path, Work<T> work) {
        try {
            return work.run();
        } catch (IOException | FSError e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot write " + Term.path(path) + ": " + reason(e), e);
        }
    }

    static String reason(Throwable e) {
        // Hadoop's local file system reports a full or failing disk as an Error.
        if (e instanceof FSError && e.getCause() != null) {
            return reason(e.getCause());
        }
        String message = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        return message.lines().findFirst().orElse(message);
    }
}
