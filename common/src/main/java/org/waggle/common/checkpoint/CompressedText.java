package org.waggle.common.checkpoint;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Collects repetitive text on the heap, in a small fraction of its length. */
final class CompressedText {
    private static final int CHUNK_BYTES = 1 << 16;

    private final List<byte[]> chunks = new ArrayList<>();
    private final ByteArrayOutputStream latest = new ByteArrayOutputStream();

    void append(String text) {
        latest.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        if (latest.size() >= CHUNK_BYTES) {
            ByteArrayOutputStream chunk = new ByteArrayOutputStream();
            try (OutputStream out = new DeflaterOutputStream(chunk)) {
                latest.writeTo(out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            chunks.add(chunk.toByteArray());
            latest.reset();
        }
    }

    /** Writes all the text, in UTF-8. */
    void writeTo(OutputStream out) throws IOException {
        for (byte[] chunk : chunks) {
            try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(chunk))) {
                in.transferTo(out);
            }
        }
        latest.writeTo(out);
    }
}
