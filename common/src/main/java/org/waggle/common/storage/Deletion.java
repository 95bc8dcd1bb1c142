package org.waggle.common.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Deletes recursively. Hadoop returns false both if there was nothing to delete, and if something has stayed. */
final class Deletion {
    private Deletion() {}

    static void delete(FileSystem files, Path path) throws IOException {
        // The second attempt removes what a late copy of a task wrote during the first.
        for (int attempt = 0; attempt < 2; attempt++) {
            if (files.delete(path, true) || !hasVisibleFile(files, path)) {
                return;
            }
        }
        throw new IOException("it cannot be deleted (check the permissions of its folders)");
    }

    /** NFS and FUSE keep a deleted file under a hidden name while it is open. Nothing reads such a file. */
    private static boolean hasVisibleFile(FileSystem files, Path path) throws IOException {
        try {
            for (FileStatus entry : files.listStatus(path)) {
                Path found = entry.getPath();
                if (entry.isDirectory()
                        ? hasVisibleFile(files, found)
                        : !found.getName().startsWith(".")) {
                    return true;
                }
            }
            return false;
        } catch (FileNotFoundException e) {
            return false;
        }
    }
}
