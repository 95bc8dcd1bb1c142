package org.waggle.common.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;

/**
 * Writes a file, such as a checkpoint shard, while counting and hashing its bytes. The file becomes visible when
 * finished. Concurrent writers of one file are safe: a task may run twice, and the abandoned attempt must not delete
 * the other's output.
 */
public final class ChecksummedOutput implements Closeable {
    private static final int CHUNK_BYTES = 1 << 20;

    private final AtomicFile file;
    private final Path path;
    private final String name;
    private final Path place;
    private final FSDataOutputStream out;
    private final MessageDigest digest = DigestUtils.getSha256Digest();
    private long bytes;
    private boolean finished;

    private ChecksummedOutput(Storage storage, Path path, String name) {
        this.file = new AtomicFile(storage, path);
        this.path = path;
        this.name = name;
        this.place = Storage.writing(path, file::stagingPath);
        this.out = storage.create(place);
    }

    /**
     * Starts a file that will replace any existing one.
     *
     * @param name path relative to {@code folder}, separated by {@code /}
     */
    public static ChecksummedOutput create(Storage storage, Path folder, String name) {
        return new ChecksummedOutput(storage, new Path(folder, name), name);
    }

    /** Writes the remaining bytes of a buffer, and moves its position to its limit. */
    public void write(ByteBuffer source) {
        Storage.changing(path, () -> {
            digest.update(source.duplicate());
            bytes += source.remaining();
            copy(source);
        });
    }

    private void copy(ByteBuffer source) throws IOException {
        if (source.hasArray()) {
            out.write(source.array(), source.arrayOffset() + source.position(), source.remaining());
            source.position(source.limit());
            return;
        }
        byte[] chunk = new byte[Math.min(CHUNK_BYTES, source.remaining())];
        while (source.hasRemaining()) {
            int size = Math.min(chunk.length, source.remaining());
            source.get(chunk, 0, size);
            out.write(chunk, 0, size);
        }
    }

    /** Number of bytes written so far. */
    public long bytes() {
        return bytes;
    }

    /** Commits the file and returns its size and checksum. */
    public ChecksummedFile finish() {
        Storage.changing(path, () -> {
            out.hsync();
            out.close();
            file.settle(place);
        });
        finished = true;
        return new ChecksummedFile(name, bytes, HexFormat.of().formatHex(digest.digest()));
    }

    @Override
    public void close() {
        if (!finished) {
            finished = true;
            Storage.changing(path, () -> file.giveUp(out, place));
        }
    }
}
