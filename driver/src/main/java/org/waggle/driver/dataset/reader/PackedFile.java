package org.waggle.driver.dataset.reader;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.compress.CompressionCodec;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.apache.hadoop.io.compress.GzipCodec;
import org.apache.hadoop.io.compress.SplittableCompressionCodec;
import org.apache.hadoop.io.compress.ZStandardCodec;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;

/**
 * A file that may be compressed. Gzip and Zstandard are known by their content, because a browser may decompress a
 * download without renaming it. Hadoop's codecs read the other formats by their names, since a text can start like
 * them.
 */
record PackedFile(Storage storage, Path path) {
    private static final Set<String> BY_CONTENT =
            Set.of(CompressorStreamFactory.GZIP, CompressorStreamFactory.ZSTANDARD);

    /** Opens a stream of the decompressed contents. */
    InputStream open() throws IOException {
        InputStream in = stored();
        try {
            if (isPackedByContent(in)) {
                return new CompressorStreamFactory(/* decompressUntilEOF= */ true).createCompressorInputStream(in);
            }
            CompressionCodec codec = codec();
            return codec == null || codec instanceof GzipCodec || codec instanceof ZStandardCodec
                    ? in
                    : codec.createInputStream(in);
        } catch (CompressorException e) {
            in.close();
            throw new IOException("it cannot be decompressed (is the file truncated?)", e);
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
        try (InputStream in = stored()) {
            return !isPackedByContent(in) && (codec() == null || codec() instanceof SplittableCompressionCodec);
        }
    }

    private InputStream stored() throws IOException {
        return new BufferedInputStream(storage.fileSystem(path).open(path), 1 << 16);
    }

    private static boolean isPackedByContent(InputStream in) {
        try {
            return BY_CONTENT.contains(CompressorStreamFactory.detect(in));
        } catch (CompressorException e) {
            // This is how the library says that it knows no such format.
            return false;
        }
    }

    private @Nullable CompressionCodec codec() {
        return new CompressionCodecFactory(storage.configuration()).getCodec(path);
    }
}
