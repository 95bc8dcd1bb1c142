package org.waggle.common.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;

/** Lists a bounded number of a folder's entries by streaming them; Hadoop's listing loads all at once. */
final class FolderEntries {
    private FolderEntries() {}

    static List<FileStatus> some(FileSystem files, Path folder, int max) throws IOException {
        List<FileStatus> found = new ArrayList<>();
        try {
            if (files instanceof PlainLocalFileSystem local) {
                // Anyone may have put undecodable names there, and they cannot be read.
                found.addAll(local.list(folder, max, entry -> !(entry instanceof UndecodableFile)));
            } else {
                RemoteIterator<FileStatus> entries = files.listStatusIterator(folder);
                while (found.size() < max && entries.hasNext()) {
                    found.add(entries.next());
                }
            }
        } catch (FileNotFoundException e) {
            // The folder does not exist, or was just deleted.
        }
        found.sort(Comparator.comparing(status -> status.getPath().getName()));
        return found;
    }
}
