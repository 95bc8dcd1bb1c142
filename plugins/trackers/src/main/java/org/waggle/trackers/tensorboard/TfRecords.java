package org.waggle.trackers.tensorboard;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/**
 * Frames records as TFRecord does: length (8 bytes), its checksum (4), the record, its checksum (4), all little-endian.
 */
record TfRecords(OutputStream out) {
    private static final int MASK = 0xa282ead8;

    void write(byte[] record) throws IOException {
        byte[] length = Message.little(Long.BYTES).putLong(record.length).array();
        out.write(length);
        out.write(checksum(length));
        out.write(record);
        out.write(checksum(record));
    }

    /**
     * Returns the masked CRC-32C (rotated, plus a constant), because a plain CRC is weak on data that contains CRCs.
     */
    private static byte[] checksum(byte[] data) {
        CRC32C crc = new CRC32C();
        crc.update(data);
        int masked = Integer.rotateRight((int) crc.getValue(), 15) + MASK;
        return Message.little(Integer.BYTES).putInt(masked).array();
    }
}
