package org.waggle.common.storage;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
import org.jspecify.annotations.Nullable;

/**
 * A local file system that starts no child processes and omits no file from a listing. Hadoop's runs {@code chmod} for
 * every new file if its native library is missing, as in Spark's distribution. Hadoop loads this class by name.
 */
public final class PlainLocalFileSystem extends RawLocalFileSystem {
    /** Relative paths start in the user's working folder, which a notebook changes after its JVM has started. */
    @Override
    protected Path getInitialWorkingDirectory() {
        return new Path("file", null, UserEnvironment.current().file("").getPath());
    }

    /** Throws an exception other than {@link FileNotFoundException} if the JVM cannot tell whether the path exists. */
    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        try {
            return super.getFileStatus(path);
        } catch (FileNotFoundException e) {
            throw UndecodableFile.isLossy(path) ? new IOException(UndecodableFile.reason(path)) : e;
        }
    }

    /** Includes each {@link UndecodableFile}, which Hadoop would take for a file that has just been deleted. */
    @Override
    public FileStatus[] listStatus(Path path) throws IOException {
        FileStatus own = getFileStatus(path);
        return own.isDirectory()
                ? list(path, Integer.MAX_VALUE, any -> true).toArray(FileStatus[]::new)
                : new FileStatus[] {own};
    }

    /** Lists up to {@code max} wanted entries of a folder, in no order, without loading the other names. */
    List<FileStatus> list(Path folder, int max, Predicate<FileStatus> isWanted) throws IOException {
        List<FileStatus> found = new ArrayList<>();
        try (DirectoryStream<java.nio.file.Path> entries =
                Files.newDirectoryStream(pathToFile(folder).toPath())) {
            Iterator<java.nio.file.Path> each = entries.iterator();
            while (found.size() < max && each.hasNext()) {
                status(folder, each.next()).filter(isWanted).ifPresent(found::add);
            }
            return found;
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        } catch (NoSuchFileException e) {
            throw new FileNotFoundException("File %s does not exist".formatted(folder));
        }
    }

    /** Empty if the entry has been deleted meanwhile, or is a dangling link. */
    private Optional<FileStatus> status(Path folder, java.nio.file.Path entry) throws IOException {
        // This constructor does not parse the name, which may look like a URI.
        Path path = new Path(folder, new Path(null, null, entry.getFileName().toString()));
        try {
            return Optional.of(super.getFileStatus(path));
        } catch (FileNotFoundException e) {
            return Files.exists(entry) && UndecodableFile.isLossy(path)
                    ? Optional.of(new UndecodableFile(entry, makeQualified(path)))
                    : Optional.empty();
        }
    }

    /** Tells a file that this user may not read from a missing one. */
    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
        try {
            return super.open(path, bufferSize);
        } catch (FileNotFoundException e) {
            File file = pathToFile(path);
            throw file.isFile() && !file.canRead() ? new AccessDeniedException(file.getPath()) : e;
        }
    }

    /** Hadoop creates a file by the umask of the process, and narrows its permissions only once it is open. */
    @Override
    protected OutputStream createOutputStreamWithMode(Path path, boolean append, @Nullable FsPermission permission)
            throws IOException {
        if (append) {
            return super.createOutputStreamWithMode(path, true, permission);
        }
        java.nio.file.Path file = pathToFile(path).toPath();
        Umask umask = umask(permission, FsPermission.getFileDefault()).at(file);
        if (!umask.and(Umask.OF_PROCESS).equals(Umask.OF_PROCESS) && !Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            umask.createFile(file);
        }
        return super.createOutputStreamWithMode(path, false, umask.file());
    }

    /**
     * Hadoop would also clear the setgid bit, so that files further down would not belong to a shared folder's group.
     */
    @Override
    protected boolean mkOneDirWithMode(Path path, File folder, @Nullable FsPermission permission) throws IOException {
        try {
            if (!folder.exists()) {
                umask(permission, FsPermission.getDirDefault()).createFolder(folder.toPath());
                return true;
            }
        } catch (FileAlreadyExistsException e) {
            // Another writer was first.
        }
        return false;
    }

    private Umask umask(@Nullable FsPermission asked, FsPermission whole) {
        int withheld = asked == null ? 0 : whole.toShort() & ~asked.toShort();
        return new Umask(withheld | FsPermission.getUMask(getConf()).toShort());
    }

    @Override
    public void setPermission(Path path, FsPermission permission) throws IOException {
        try {
            setMode(pathToFile(path).toPath(), permission);
        } catch (UnsupportedOperationException e) {
            super.setPermission(path, permission);
        }
    }

    private static void setMode(java.nio.file.Path file, FsPermission permission) throws IOException {
        if (permission.getStickyBit()) {
            // Java's POSIX permissions have no sticky bit.
            Files.setAttribute(file, "unix:mode", (int) permission.toShort());
            return;
        }
        String letters = permission.getUserAction().SYMBOL
                + permission.getGroupAction().SYMBOL
                + permission.getOtherAction().SYMBOL;
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(letters));
    }
}
