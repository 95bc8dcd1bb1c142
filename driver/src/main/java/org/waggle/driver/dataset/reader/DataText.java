package org.waggle.driver.dataset.reader;

import java.io.BufferedReader;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.dataset.schema.SizeLimit;

/** The text of a data file, as {@link TextFiles#reader} reads it. Record size is limited, however large the file is. */
final class DataText extends FilterReader {
    /** The number of leading characters used to detect a file's format. */
    static final int HEAD = 1 << 16;

    private static final int READ_AHEAD = 1 << 21;

    private final Charset charset;
    private final String head;
    private long taken;

    private DataText(InputStreamReader decoded) throws IOException {
        super(new BufferedReader(decoded, HEAD));
        charset = Charset.forName(decoded.getEncoding());
        in.mark(HEAD);
        char[] first = new char[HEAD];
        int length = read(first, 0, HEAD);
        in.reset();
        this.head = new String(first, 0, Math.max(length, 0));
        this.taken = 0;
    }

    static DataText open(PackedFile file) throws IOException {
        InputStream in = file.open();
        try {
            return new DataText(TextFiles.reader(in));
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    Charset charset() {
        return charset;
    }

    /** Returns the start of the text, at most {@link #HEAD} characters. */
    String head() {
        return head;
    }

    /** Returns whether {@link #head} is the whole text. */
    boolean isShort() {
        return head.length() < HEAD;
    }

    /** Marks the end of a record, which resets the count toward the size limit. */
    void recordEnds() {
        taken = 0;
    }

    @Override
    public int read() throws IOException {
        return counted(super.read(), 1);
    }

    @Override
    public int read(char[] target, int from, int length) throws IOException {
        int read = 0;
        for (int more = 0; more >= 0 && read < length; more = super.read(target, from + read, length - read)) {
            read += more;
        }
        return counted(read == 0 && length > 0 ? -1 : read, read);
    }

    /** Thrown when a record exceeds the {@link SizeLimit} and the start of the next record is unknown. */
    static final class OversizedException extends IOException {
        private static final long serialVersionUID = 1L;

        IOException at(long line) {
            return new IOException(
                    "the record in line %d is %s (remove it, or close its quote or bracket)"
                            .formatted(line, SizeLimit.EXCEEDED),
                    this);
        }
    }

    private int counted(int result, int read) throws IOException {
        taken += Math.max(read, 0);
        // Parsers read ahead, by up to a buffer.
        if (taken > SizeLimit.TEXT_BYTES + READ_AHEAD) {
            throw new OversizedException();
        }
        return result;
    }
}
