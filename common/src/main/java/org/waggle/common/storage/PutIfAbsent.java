package org.waggle.common.storage;

import java.io.IOException;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSDataOutputStreamBuilder;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Creates a small file with a conditional write, which the object store rejects if the file exists. */
final class PutIfAbsent {
    /**
     * The name of Hadoop's path capability and create option for conditional writes. Hadoop has a constant for it only
     * since 3.4.2.
     */
    static final String OPTION = "fs.option.create.conditional.overwrite";

    private PutIfAbsent() {}

    /**
     * Creates the file; one of several concurrent writers succeeds. The others get varying errors: S3 reports either a
     * changed file or a conflict that should be retried.
     *
     * @throws FileAlreadyExistsException if another writer was first
     */
    static void put(FileSystem files, Path path, byte[] bytes) throws IOException {
        try {
            attempt(files, path, bytes);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (IOException e) {
            attempt(files, path, bytes);
        }
    }

    private static void attempt(FileSystem files, Path path, byte[] bytes) throws IOException {
        FSDataOutputStreamBuilder<?, ?> builder = files.createFile(path);
        builder.recursive();
        builder.must(OPTION, true);
        try {
            AtomicFile.write((FSDataOutputStream) builder.build(), bytes);
        } catch (IOException e) {
            if (files.exists(path)) {
                throw new FileAlreadyExistsException(e.getMessage());
            }
            throw e;
        }
    }
}
