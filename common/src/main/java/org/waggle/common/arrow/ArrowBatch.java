package org.waggle.common.arrow;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * An Arrow IPC stream with a single record batch, the form in which groups and items are shuffled. Arrow trusts the
 * lengths in its headers, so four bytes of CRC-32C follow the end-of-stream marker, where Arrow readers stop. The batch
 * owns its bytes and never modifies them.
 */
public final class ArrowBatch implements Serializable {
    static final int CHECKSUM_BYTES = Integer.BYTES;

    private final byte[] ipc;
    private final int rows;

    /**
     * Wraps an encoded stream without copying it.
     *
     * @param ipc the stream, schema included, and its checksum
     * @param rows number of rows in the record batch, at least 0
     */
    public ArrowBatch(byte[] ipc, int rows) {
        this.ipc = ipc;
        this.rows = rows;
    }

    /** Returns the Arrow IPC stream, including its schema and checksum, without copying it. */
    public byte[] ipc() {
        return ipc;
    }

    /** Number of rows. */
    public int rows() {
        return rows;
    }

    /**
     * Appends the checksum to an encoded stream.
     *
     * @param stream an array with room for the checksum at its end
     */
    static ArrowBatch seal(byte[] stream, int rows) {
        ByteBuffer.wrap(stream).putInt(stream.length - CHECKSUM_BYTES, checksum(stream));
        return new ArrowBatch(stream, rows);
    }

    /** Returns whether the checksum matches. */
    boolean isSound() {
        return ipc.length >= CHECKSUM_BYTES
                && ByteBuffer.wrap(ipc).getInt(ipc.length - CHECKSUM_BYTES) == checksum(ipc);
    }

    private static int checksum(byte[] stream) {
        CRC32C checksum = new CRC32C();
        checksum.update(stream, 0, stream.length - CHECKSUM_BYTES);
        return (int) checksum.getValue();
    }
}
