package org.waggle.driver.dataset.reader;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.dataset.schema.SizeLimit;

/** Reads the lines of a whole file sequentially. */
final class TextLines implements DataRecord.Reader {
    private final DataText text;
    private final char[] buffer = new char[1 << 13];
    private int position;
    private int end;
    private boolean followsReturn;
    private long number;

    TextLines(DataText text) {
        this.text = text;
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        if (followsReturn && fill() && buffer[position] == '\n') {
            position++;
        }
        if (!fill()) {
            return null;
        }
        String line = line();
        number++;
        if (line.length() > SizeLimit.TEXT_BYTES) {
            return DataRecord.wrong(number, DataRecord.OVERSIZED);
        }
        return TextFiles.isDecoded(line)
                ? DataRecord.ofLine(line.getBytes(UTF_8), number)
                : DataRecord.wrong(number, DataRecord.UNDECODABLE);
    }

    /** Consumes a line. Unlike {@code BufferedReader.readLine}, it stops collecting once it is past the limit. */
    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        while (fill()) {
            int start = position;
            while (position < end && buffer[position] != '\n' && buffer[position] != '\r') {
                position++;
            }
            if (line.length() <= SizeLimit.TEXT_BYTES) {
                line.append(buffer, start, position - start);
            }
            if (position < end) {
                followsReturn = buffer[position++] == '\r';
                break;
            }
        }
        return line.toString();
    }

    private boolean fill() throws IOException {
        if (position == end) {
            text.recordEnds();
            position = 0;
            end = Math.max(0, text.read(buffer, 0, buffer.length));
        }
        return position < end;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
