package org.waggle.driver.dataset.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The lines of a text that is read from its beginning to its end. */
final class TextLines implements DataRecord.Reader {
    private final DataText text;
    private final BufferedReader lines;
    private long number;

    TextLines(DataText text) {
        this.text = text;
        this.lines = new BufferedReader(text);
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        String line = lines.readLine();
        if (line == null) {
            return null;
        }
        text.recordEnds();
        number++;
        return line.indexOf(DataText.UNDECODABLE) < 0
                ? DataRecord.of(line.getBytes(UTF_8), number)
                : DataRecord.wrong(number, ForeignFile.NOT_UTF8);
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
