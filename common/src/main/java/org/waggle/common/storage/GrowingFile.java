package org.waggle.common.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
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
 * (object stores, erasure-coded HDFS folders), files are replaced instead; see {@link FileParts}.
 *
 * <p>Every failure is a {@link RunException} that names the path.
 */
public final class GrowingFile extends OutputStream {
    private static final Logger LOG = LoggerFactory.getLogger(GrowingFile.class);

    /** Other programs see 15/16 of a file that grows in parts. */
    private static final double PART_RATIO = 16;

    private final Path path;
    private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
    private @Nullable FSDataOutputStream out;
    private @Nullable FileParts parts;

    /**
     * Creates or replaces a file for other programs to read. Where appending is unsupported, each flush rewrites it, so
     * it should stay small.
     *
     * @param prefix initial content, visible immediately
     */
    public GrowingFile(Storage storage, Path path, byte[] prefix) {
        this(storage, path, prefix, Double.POSITIVE_INFINITY);
    }

    private GrowingFile(Storage storage, Path path, byte[] prefix, double partRatio) {
        this.path = path;
        FileParts.replace(storage, path, prefix);
        out = appended(storage.fileSystem(path), path);
        parts = out == null ? new FileParts(storage, path, prefix, partRatio) : null;
    }

    /** Creates or replaces a file of any length. Until it is closed, only {@link #read} is sure to see its end. */
    public static GrowingFile inParts(Storage storage, Path path, byte[] prefix) {
        return new GrowingFile(storage, path, prefix, PART_RATIO);
    }

    /** Returns the flushed bytes of a file that exists. Its writer may be active, or have been killed. */
    public static byte[] read(Storage storage, Path path) {
        return FileParts.read(storage, path);
    }

    /** Returns a text file up to its last line break, since its writer may be active; empty if it is missing. */
    public static String wholeLines(Storage storage, Path path) {
        String text = storage.exists(path) ? new String(read(storage, path), StandardCharsets.UTF_8) : "";
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    /** Opens a file for appending, or returns null. Even a file system that supports it may refuse some files. */
    private static @Nullable FSDataOutputStream appended(FileSystem files, Path path) {
        if (Storage.reading(path, () -> files.hasPathCapability(path, CommonPathCapabilities.FS_APPEND))) {
            try {
                return files.append(path);
            } catch (IOException | UnsupportedOperationException e) {
                LOG.info("{} is replaced instead of appended to: {}", path, e.getMessage());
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
        if (parts != null) {
            byte[] bytes = waiting.toByteArray();
            waiting.reset();
            parts.append(bytes);
        } else if (stream != null) {
            Storage.changing(path, () -> {
                waiting.writeTo(stream);
                waiting.reset();
                stream.hflush();
            });
        }
    }

    /** Closes the file, discarding unflushed bytes. */
    @Override
    public void close() {
        FSDataOutputStream stream = out;
        FileParts open = parts;
        out = null;
        parts = null;
        if (open != null) {
            open.merge();
        } else if (stream != null) {
            Storage.changing(path, stream::close);
        }
    }
}
