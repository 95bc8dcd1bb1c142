package org.waggle.driver.dataset.reader;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.waggle.driver.dataset.schema.SizeLimit;

/**
 * Decodes a file as UTF-8, unless its first bytes indicate another encoding, and skips any byte-order mark. Record size
 * is limited, however large the file is once decompressed.
 */
final class DataText extends FilterReader {
    /** Replaces undecodable bytes. It is a lone surrogate, which no decoder produces. */
    static final char UNDECODABLE = '\uDFFF';

    /** The number of leading characters used to detect a file's format. */
    static final int HEAD = 1 << 16;

    private static final int READ_AHEAD = 1 << 21;
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final Charset charset;
    private final String head;
    private long taken;

    private DataText(BufferedReader in, Charset charset) throws IOException {
        super(in);
        this.charset = charset;
        in.mark(1);
        if (in.read() != BYTE_ORDER_MARK) {
            in.reset();
        }
        in.mark(HEAD);
        char[] first = new char[HEAD];
        int length = read(first, 0, HEAD);
        in.reset();
        this.head = new String(first, 0, Math.max(length, 0));
        this.taken = 0;
    }

    static DataText open(PackedFile file) throws IOException {
        InputStream in = new BufferedInputStream(file.open(), 1 << 16);
        try {
            in.mark(Integer.BYTES);
            Charset charset = charset(in.readNBytes(Integer.BYTES));
            in.reset();
            Reader characters = new InputStreamReader(
                    in,
                    charset.newDecoder()
                            .onMalformedInput(CodingErrorAction.REPLACE)
                            .onUnmappableCharacter(CodingErrorAction.REPLACE)
                            .replaceWith(String.valueOf(UNDECODABLE)));
            return new DataText(new BufferedReader(characters, HEAD), charset);
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    /**
     * Detects the encoding from the byte-order mark or, since text contains no NULs, from the positions of zero bytes.
     */
    private static Charset charset(byte[] first) {
        if (first.length < Integer.BYTES) {
            return StandardCharsets.UTF_8;
        }
        int mark = (first[0] & 0xFF) << Byte.SIZE | (first[1] & 0xFF);
        boolean isEvenZero = first[0] == 0 && first[2] == 0;
        boolean isOddZero = first[1] == 0 && first[3] == 0;
        if (mark == 0xFFFE || (isOddZero && !isEvenZero)) {
            return mark == 0xFFFE && first[2] == 0 && first[3] == 0
                    ? Charset.forName("UTF-32LE")
                    : StandardCharsets.UTF_16LE;
        }
        return mark == 0xFEFF || (isEvenZero && !isOddZero) ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    boolean isUtf8() {
        return charset.equals(StandardCharsets.UTF_8);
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
