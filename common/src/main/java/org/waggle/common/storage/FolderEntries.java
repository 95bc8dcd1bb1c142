package org.waggle.common.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.RemoteIterator;

/** Lists a bounded number of a folder's entries by streaming them; Hadoop's listing loads all at once. */
final class FolderEntries {
    private FolderEntries() {}

    static List<FileStatus> some(FileSystem files, Path folder, int max) throws IOException {
        List<FileStatus> found = new ArrayList<>();
        try {
            if (files instanceof PlainLocalFileSystem local) {
                addLocal(local, folder, max, found);
            } else {
                RemoteIterator<FileStatus> entries = files.listStatusIterator(folder);
                while (found.size() < max && entries.hasNext()) {
                    found.add(entries.next());
                }
            }
        } catch (FileNotFoundException | NoSuchFileException e) {
            // The folder does not exist, or was just deleted.
        }
        found.sort(Comparator.comparing(status -> status.getPath().getName()));
        return found;
    }

    /**
     * Adds up to {@code max} entries of a local folder to {@code found}. Uses NIO, because Hadoop's iterator loads the
     * entire listing.
     */
    private static void addLocal(RawLocalFileSystem files, Path folder, int max, List<FileStatus> found)
            throws IOException {
        try (DirectoryStream<java.nio.file.Path> entries =
                Files.newDirectoryStream(files.pathToFile(folder).toPath())) {
            Iterator<java.nio.file.Path> each = entries.iterator();
            while (found.size() < max && each.hasNext()) {
                // This constructor does not parse the name, which may look like a URI.
                Path name = new Path(null, null, each.next().getFileName().toString());
                addExisting(files, new Path(folder, name), found);
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static void addExisting(RawLocalFileSystem files, Path path, List<FileStatus> found) throws IOException {
        try {
            found.add(files.getFileStatus(path));
        } catch (FileNotFoundException e) {
            // Deleted meanwhile, or a dangling link.
        }
    }
}
