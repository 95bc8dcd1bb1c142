package org.waggle.common.storage;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.commons.io.function.IORunnable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CommonConfigurationKeysPublic;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSError;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.client.HdfsClientConfigKeys;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * Wraps Hadoop file systems with two guarantees: small files are written atomically, and one of several concurrent
 * writers wins. The mechanism depends on the file system (see {@link AtomicFile}).
 *
 * <p>New files and folders follow the user's umask (see {@link UmaskSettings}). Every failure is a {@link RunException}
 * that names the path.
 */
public final class Storage {
    /** The scheme under which executors reach local files of the driver. Renaming there replaces a file atomically. */
    public static final String DRIVER = "driver";

    private static final String LOCAL = "file";

    private final Configuration configuration;
    private final Configuration local;
    private final UmaskSettings umasks;

    /**
     * Creates storage from a Hadoop configuration. Local files get no {@code .crc} files, which would prevent appending
     * and confuse other programs.
     *
     * @param base Hadoop's settings; copied
     */
    public Storage(Configuration base) {
        configuration = new Configuration(base);
        umasks = UmaskSettings.of(base);
        umasks.chosen().forEach(configuration::set);
        configuration.setClassLoader(Connectors.classLoader());
        // Otherwise an open log fails when it loses a datanode and no replacement is available.
        configuration.setBoolean(HdfsClientConfigKeys.BlockWrite.ReplaceDatanodeOnFailure.BEST_EFFORT_KEY, true);
        local = new Configuration(configuration);
        localSettings().forEach(local::set);
    }

    private Map<String, String> localSettings() {
        // Hadoop's cache ignores settings, so it would return the first local file system created.
        return Map.of(
                "fs.file.impl",
                PlainLocalFileSystem.class.getName(),
                "fs.file.impl.disable.cache",
                "true",
                FsPermission.UMASK_LABEL,
                umasks.local().toString());
    }

    /** Returns the options with which Spark's writers create local files as this class does; none for other paths. */
    public Map<String, String> writerOptions(Path folder) {
        return LOCAL.equals(scheme(folder)) ? localSettings() : Map.of();
    }

    /** Returns the umask of new files and folders at a path. */
    public Umask umask(Path path) {
        Umask umask = Set.of(LOCAL, DRIVER).contains(scheme(path)) ? umasks.local() : umasks.remote();
        return PrivateFolder.holds(path.toUri().getPath()) ? umask.and(Umask.PRIVATE) : umask;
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
        return LOCAL.equals(scheme(path)) ? local : configuration;
    }

    private String scheme(Path path) {
        String scheme = path.toUri().getScheme();
        return String.valueOf(
                scheme == null ? FileSystem.getDefaultUri(configuration).getScheme() : scheme);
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
        return reading(path, () -> fileSystem(path).exists(current(path)));
    }

    private Path current(Path path) throws IOException {
        return new AtomicFile(this, path).current();
    }

    /** Throws a {@link RunException} if this user may not read a folder, whose files would then seem to be missing. */
    public void requireAccess(Path folder) {
        Path above = folder;
        while (above != null && !exists(above)) {
            above = above.getParent();
        }
        if (above != null && fileSystem(folder) instanceof PlainLocalFileSystem disk) {
            File nearest = disk.pathToFile(above);
            if (nearest.isDirectory() && !nearest.canExecute()) {
                throw denied(above);
            }
        }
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
                return Optional.of(fileSystem(path).getFileStatus(current(path)));
            } catch (FileNotFoundException e) {
                return Optional.empty();
            }
        });
    }

    /** Reads a whole file into memory. */
    public byte[] read(Path path) {
        return read(path, Integer.MAX_VALUE);
    }

    /** Reads up to {@code max} bytes from the start of a file. */
    public byte[] read(Path path, int max) {
        return reading(path, () -> {
            try (FSDataInputStream in = fileSystem(path).open(current(path))) {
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

    /** Creates a folder and its parents, unless they exist. */
    public void makeFolder(Path folder) {
        makeFolder(folder, umask(folder));
    }

    /** As {@link #makeFolder(Path)}, but the folder itself has this umask. */
    public void makeFolder(Path folder, Umask umask) {
        changing(folder, () -> {
            if (!fileSystem(folder).mkdirs(folder, umask.folder())) {
                throw new IOException("the folder cannot be created");
            }
        });
    }

    /** Sets the permissions of a file or folder. */
    public void setPermission(Path path, FsPermission permission) {
        changing(path, () -> fileSystem(path).setPermission(path, permission));
    }

    /** Deletes a file or folder recursively, if it exists. Throws if a file stays that could be read later. */
    public void delete(Path path) {
        changing(path, () -> new AtomicFile(this, path).delete());
    }

    /** Copies a file, or a folder to a path that does not exist yet. What only its owner may read stays so. */
    public void copy(Path from, Path to) {
        changing(to, () -> new FileCopy(this).copy(from, to));
    }

    /** Moves a file within its file system, replacing any at the target. This is not atomic. */
    public void move(Path from, Path to) {
        delete(to);
        changing(to, () -> {
            if (!fileSystem(from).rename(from, to)) {
                throw new IOException(
                        "%s cannot be moved there (check the folder's permissions)".formatted(shown(from)));
            }
        });
    }

    /** Opens a file for writing, overwriting any existing one. */
    public FSDataOutputStream create(Path path) {
        return writing(path, () -> open(path, umask(path), true));
    }

    /** Names the permissions, because Hadoop's cached file systems keep the umask that they were first opened with. */
    FSDataOutputStream open(Path path, Umask umask, boolean overwrites) throws IOException {
        FileSystem files = fileSystem(path);
        int bufferBytes = configuration.getInt(
                CommonConfigurationKeysPublic.IO_FILE_BUFFER_SIZE_KEY,
                CommonConfigurationKeysPublic.IO_FILE_BUFFER_SIZE_DEFAULT);
        return files.create(
                path,
                umask.file(),
                overwrites,
                bufferBytes,
                files.getDefaultReplication(path),
                files.getDefaultBlockSize(path),
                null);
    }

    /** Atomically creates or replaces a small file. */
    public void replace(Path path, byte[] bytes) {
        replace(path, bytes, umask(path));
    }

    /** As {@link #replace(Path, byte[])}, but the file has this umask. */
    public void replace(Path path, byte[] bytes, Umask umask) {
        replaceBy(path, target -> AtomicFile.write(open(target, umask, true), bytes));
    }

    /**
     * Atomically creates or replaces a file of any size.
     *
     * @param writer writes and closes the path it is given, which may be temporary
     */
    public void replaceBy(Path path, FileWriter writer) {
        changing(path, () -> new AtomicFile(this, path).replace(writer));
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
        } catch (AccessDeniedException e) {
            throw denied(path);
        } catch (FileNotFoundException e) {
            throw new RunException(FailureKind.INPUT, "Cannot read " + Term.path(path) + ": there is no such file", e);
        } catch (IOException | FSError e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot read %s: %s".formatted(Term.path(path), reason(e)), e);
        }
    }

    private static RunException denied(Path path) {
        return RunException.input("Cannot read %s: permission denied (ask its owner for access)", Term.path(path));
    }

    /** Runs a write, converting I/O errors to a {@code RunException} that names the file. */
    public static <T> T writing(Path path, Work<T> work) {
        try {
            return work.run();
        } catch (IOException | FSError e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot write " + Term.path(path) + ": " + reason(e), e);
        }
    }

    /** Like {@link #writing}, for work without a result. */
    static void changing(Path path, IORunnable work) {
        writing(path, () -> {
            work.run();
            return path;
        });
    }

    static String reason(Throwable e) {
        // Hadoop's local file system reports a full or failing disk as an Error.
        if (e instanceof FSError && e.getCause() != null) {
            return reason(e.getCause());
        }
        if (e instanceof AccessDeniedException) {
            return "permission denied for " + e.getMessage();
        }
        String message = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        return message.lines().findFirst().orElse(message);
    }
}
