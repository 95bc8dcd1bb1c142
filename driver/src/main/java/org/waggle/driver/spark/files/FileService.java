package org.waggle.driver.spark.files;

import java.io.IOException;
import org.apache.hadoop.fs.FileStatus;

/**
 * Operations on the driver's disk. They keep no file open, so a lost executor leaks nothing. Every string is an
 * absolute path. The methods use no Waggle types, because Spark's RPC cannot load classes from the application's jars.
 */
interface FileService {
    FileStatus status(String path) throws IOException;

    /** Returns the statuses of a folder's entries or, if the path is a file, that file's status. */
    FileStatus[] list(String path) throws IOException;

    /** Returns up to {@code length} bytes; fewer only at the end of the file. */
    byte[] read(String path, long position, int length) throws IOException;

    /** Creates an empty file, and the folders above it. */
    void create(String path, boolean overwrite) throws IOException;

    void append(String path, byte[] bytes) throws IOException;

    void makeFolder(String path) throws IOException;

    /** Replaces the target atomically. */
    boolean rename(String source, String target) throws IOException;

    boolean delete(String path, boolean recursive) throws IOException;
}
