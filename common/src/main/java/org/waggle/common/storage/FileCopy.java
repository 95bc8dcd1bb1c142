package org.waggle.common.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;

/** Copies files and folders. A copy follows the umask, but what was private stays so, which Hadoop's own ignores. */
record FileCopy(Storage storage) {
    /** As with {@code cp}, a target that is a folder gets the copy inside it. */
    void copy(Path from, Path to) throws IOException {
        FileSystem files = storage.fileSystem(to);
        boolean isInto = files.exists(to) && files.getFileStatus(to).isDirectory();
        Path target = files.makeQualified(isInto ? new Path(to, from.getName()) : to);
        FileStatus source = storage.fileSystem(from).getFileStatus(from);
        if (Folders.contains(source.getPath(), target)) {
            throw new IOException("%s cannot be copied into itself".formatted(Storage.shown(from)));
        }
        copy(source, target);
    }

    private void copy(FileStatus from, Path to) throws IOException {
        FileSystem source = storage.fileSystem(from.getPath());
        Umask umask = isPrivate(source, from) ? Umask.PRIVATE : storage.umask(to);
        if (from.isDirectory()) {
            storage.makeFolder(to, umask);
            for (FileStatus entry : storage.list(from.getPath())) {
                // This constructor does not parse the name, which may look like a URI.
                copy(
                        entry,
                        new Path(to, new Path(null, null, "./" + entry.getPath().getName())));
            }
        } else {
            try (InputStream in = Storage.reading(from.getPath(), () -> source.open(from.getPath()));
                    OutputStream out = storage.open(to, umask, true)) {
                in.transferTo(out);
            }
        }
    }

    /** A file that only passes through a {@link PrivateFolder} is not private in itself. */
    private static boolean isPrivate(FileSystem files, FileStatus file) throws IOException {
        // Hadoop would start a process to learn a local file's permissions.
        int mode = files instanceof RawLocalFileSystem local
                ? Umask.mode(local.pathToFile(file.getPath()).toPath())
                : file.getPermission().toShort();
        return (mode & Umask.PRIVATE.bits()) == 0
                && !PrivateFolder.holds(file.getPath().toUri().getPath());
    }
}
