package org.waggle.common.weights;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.ChecksummedOutput;
import org.waggle.common.storage.Storage;

/**
 * Writes a safetensors file that transformers, vLLM and others can read: the header, then the tensors' bytes in their
 * declared order. Closing an unfinished writer discards the file.
 */
public final class SafetensorsWriter implements Closeable {
    private final ChecksummedOutput out;
    private final Path path;
    private final long expected;

    private SafetensorsWriter(ChecksummedOutput out, Path path, long expected) {
        this.out = out;
        this.path = path;
        this.expected = expected;
    }

    /**
     * Starts a file that will replace any existing one, and writes its header.
     *
     * @param folder the checkpoint's folder
     * @param name path within it, separated by {@code /}
     * @param tensors in writing order, with distinct names
     */
    public static SafetensorsWriter create(Storage storage, Path folder, String name, List<TensorSpec> tensors) {
        byte[] header = SafetensorsHeader.write(tensors);
        long expected =
                header.length + tensors.stream().mapToLong(TensorSpec::bytes).sum();
        ChecksummedOutput out = ChecksummedOutput.create(storage, folder, name);
        out.write(ByteBuffer.wrap(header));
        return new SafetensorsWriter(out, new Path(folder, name), expected);
    }

    /**
     * Writes the next bytes, little-endian; a tensor may come in pieces, and a piece may hold several tensors.
     *
     * @throws IllegalStateException if there are more than were announced
     */
    public void write(ByteBuffer bytes) {
        if (out.bytes() + bytes.remaining() > expected) {
            throw new IllegalStateException("Invalid length of %s: %d bytes (its header declares %d)"
                    .formatted(path, out.bytes() + bytes.remaining(), expected));
        }
        out.write(bytes);
    }

    /**
     * Commits the file.
     *
     * @throws IllegalStateException if fewer bytes were written than declared
     */
    public ChecksummedFile finish() {
        if (out.bytes() != expected) {
            throw new IllegalStateException(
                    "Invalid length of %s: %d bytes (its header declares %d)".formatted(path, out.bytes(), expected));
        }
        return out.finish();
    }

    @Override
    public void close() {
        out.close();
    }
}
