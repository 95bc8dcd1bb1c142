package org.waggle.common.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.RunException;

/**
 * A file that others read while it grows; {@link #flush} makes written bytes visible. Where appending is unsupported
 * (object stores, erasure-coded HDFS folders), each flush rewrites the file.
 *
 * <p>Every failure is a {@link RunException} that names the path.
 */
public final class GrowingFile extends OutputStream {
    private static final Logger LOG = LoggerFactory.getLogger(GrowingFile.class);

    private final Storage storage;
    private final Path path;
    private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
    private @Nullable FSDataOutputStream out;

    /**
     * Creates or replaces a file.
     *
     * @param prefix initial content, visible immediately
     */
    public GrowingFile(Storage storage, Path path, byte[] prefix) {
        this.storage = storage;
        this.path = path;
        storage.replace(path, prefix);
        out = appended(storage.fileSystem(path), path);
        if (out == null) {
            waiting.writeBytes(prefix);
        }
    }

    /** Opens a file for appending, or returns null. Even a file system that supports it may refuse some files. */
    private static @Nullable FSDataOutputStream appended(FileSystem files, Path path) {
        if (Storage.reading(path, () -> files.hasPathCapability(path, CommonPathCapabilities.FS_APPEND))) {
            try {
                return files.append(path);
            } catch (IOException | UnsupportedOperationException e) {
                LOG.info("{} is rewritten on every append: {}", path, e.getMessage());
            }
        }
        return null;
    }

    @Override
    public void write(int one) {
        waiting.write(one);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
        waiting.write(bytes, from, length);
    }

    @Override
    public void flush() {
        FSDataOutputStream stream = out;
        if (stream == null) {
            storage.replace(path, waiting.toByteArray());
            return;
        }
        Storage.writing(path, () -> {
            waiting.writeTo(stream);
            waiting.reset();
            stream.hflush();
            return path;
        });
    }

    /** Closes the file, discarding unflushed bytes. */
    @Override
    public void close() {
        FSDataOutputStream stream = out;
        if (stream != null) {
            out = null;
            Storage.writing(path, () -> {
                stream.close();
                return path;
            });
        }
    }
}
