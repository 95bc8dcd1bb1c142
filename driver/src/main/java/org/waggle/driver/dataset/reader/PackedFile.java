package org.waggle.driver.dataset.reader;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.compress.CompressionCodec;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.apache.hadoop.io.compress.GzipCodec;
import org.apache.hadoop.io.compress.SplittableCompressionCodec;
import org.apache.hadoop.io.compress.ZStandardCodec;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;

/**
 * A file that may be compressed. Gzip and Zstandard are detected by their magic bytes, because a browser may decompress
 * a download without renaming it. Zstandard bypasses Hadoop's codec, which needs its own native library.
 */
record PackedFile(Storage storage, Path path) {
    private static final int GZIP = 0x8B1F;
    private static final int ZSTANDARD = 0xFD2FB528;
    private static final int SKIPPED_FRAME = 0x184D2A50;

    /** Opens a stream of the decompressed contents. */
    InputStream open() throws IOException {
        BufferedInputStream in =
                new BufferedInputStream(storage.fileSystem(path).open(path), 1 << 16);
        try {
            in.mark(Integer.BYTES);
            int first = first(in);
            in.reset();
            CompressionCodec codec = codec();
            if (first == ZSTANDARD || (codec instanceof ZStandardCodec && (first & ~0xF) == SKIPPED_FRAME)) {
                return new ZstdInputStreamNoFinalizer(in);
            }
            if ((first & 0xFFFF) == GZIP) {
                codec = new CompressionCodecFactory(storage.configuration())
                        .getCodecByClassName(GzipCodec.class.getName());
            } else if (codec instanceof GzipCodec || codec instanceof ZStandardCodec) {
                return in;
            }
            return codec == null ? in : codec.createInputStream(in);
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    /**
     * Returns whether Hadoop can split the file. One that only {@link #open} can decompress must be read from the
     * start.
     */
    boolean isCuttable() throws IOException {
        CompressionCodec codec = codec();
        if (codec instanceof SplittableCompressionCodec) {
            return true;
        }
        try (InputStream in = storage.fileSystem(path).open(path)) {
            int first = first(in);
            return codec == null && first != ZSTANDARD && (first & 0xFFFF) != GZIP;
        }
    }

    private @Nullable CompressionCodec codec() {
        return new CompressionCodecFactory(storage.configuration()).getCodec(path);
    }

    private static int first(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(Integer.BYTES);
        int first = 0;
        for (int i = 0; i < bytes.length; i++) {
            first |= (bytes[i] & 0xFF) << (Byte.SIZE * i);
        }
        return first;
    }
}
