package org.waggle.driver.dataset.reader;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.apache.hadoop.io.compress.SplitCompressionInputStream;
import org.apache.hadoop.io.compress.SplittableCompressionCodec;
import org.apache.hadoop.io.compress.SplittableCompressionCodec.READ_MODE;
import org.apache.hadoop.mapreduce.lib.input.CompressedSplitLineReader;
import org.apache.hadoop.mapreduce.lib.input.SplitLineReader;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.schema.SizeLimit;

/** The lines that begin in a part of a file. */
final class SplitLines implements DataRecord.Reader {
    /** The maximum bytes kept per line: the size limit plus one, which is enough to detect an oversized line. */
    private static final int KEPT = SizeLimit.TEXT_BYTES + 1;

    private final Text line = new Text();
    private final SplitLineReader lines;
    private final LongSupplier position;
    private final long end;
    private final boolean isCounted;
    private long consumed;
    private long number;

    /**
     * Splits lines like Hadoop's LineRecordReader. That class is not used, because it silently skips oversized lines.
     */
    SplitLines(Storage storage, FilePart part) throws IOException {
        isCounted = part.isFirst();
        Configuration hadoop = storage.configuration(part.path());
        FSDataInputStream in = storage.fileSystem(part.path()).open(part.path());
        if (new CompressionCodecFactory(hadoop).getCodec(part.path()) instanceof SplittableCompressionCodec codec) {
            SplitCompressionInputStream blocks = codec.createInputStream(
                    in, codec.createDecompressor(), part.start(), part.start() + part.length(), READ_MODE.BYBLOCK);
            lines = new CompressedSplitLineReader(blocks, hadoop, null);
            end = blocks.getAdjustedEnd();
            position = () -> position(blocks);
        } else {
            in.seek(part.start());
            lines = new SplitLineReader(in, hadoop, null);
            end = part.start() + part.length();
            position = () -> part.start() + consumed;
        }
        if (!part.isFirst()) {
            // The previous part reads this line.
            consumed += lines.readLine(line, 0);
        }
    }

    private static long position(SplitCompressionInputStream blocks) {
        try {
            return blocks.getPos();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        int bytes =
                position.getAsLong() <= end || lines.needAdditionalRecordAfterSplit() ? lines.readLine(line, KEPT) : 0;
        if (bytes == 0) {
            return null;
        }
        consumed += bytes;
        number++;
        boolean hasMark = isCounted && number == 1 && line.getLength() >= 3 && line.charAt(0) == '\uFEFF';
        return DataRecord.ofLine(
                Arrays.copyOfRange(line.getBytes(), hasMark ? 3 : 0, line.getLength()), isCounted ? number : 0);
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
