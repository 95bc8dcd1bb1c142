package org.waggle.common.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;

/** Turns the bytes of users' files into text. They are UTF-8, unless a byte-order mark says UTF-16 or UTF-32. */
public final class TextFiles {
    /** What is said of a line or a file that cannot be decoded. */
    public static final String NOT_UTF8 = "is not UTF-8 (save the file as UTF-8)";

    /** Stands for undecodable bytes. It is a lone surrogate, which valid bytes never decode to. */
    private static final String UNDECODABLE = "\uDFFF";

    /** Matches two NULs in the first line. A single one may be a stray character in a text. */
    private static final Pattern EARLY_NULS = Pattern.compile("(?:[^\n\0]*+\n?\0){2}");

    private TextFiles() {}

    /**
     * Returns a reader that skips the byte-order mark. Check what it reads with {@link #isDecoded}: an exception could
     * neither name the line, nor let a caller go on to the next row.
     */
    public static InputStreamReader reader(InputStream in) throws IOException {
        BOMInputStream bytes = BOMInputStream.builder()
                .setInputStream(in)
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get();
        return new InputStreamReader(
                bytes,
                Charset.forName(bytes.hasBOM() ? bytes.getBOMCharsetName() : "UTF-8")
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(UNDECODABLE));
    }

    /** Returns whether all the bytes behind some text of {@link #reader} were valid. */
    public static boolean isDecoded(String text) {
        // As the second half of a pair, the same char is part of a valid character, such as an emoji's skin tone.
        return !text.contains(UNDECODABLE) || text.codePoints().noneMatch(point -> point == UNDECODABLE.charAt(0));
    }

    /** Returns what {@link #reader} reads from bytes, for a caller that uses and checks only a part of it. */
    public static String unchecked(byte[] bytes) {
        try {
            return IOUtils.toString(reader(new ByteArrayInputStream(bytes)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns why a file that starts like this is no text at all. NUL is valid UTF-8, so the decoder lets it pass. */
    public static Optional<String> faultOfStart(String start) {
        return Optional.of("it has NUL bytes, like binary data or UTF-16 without a byte-order mark (save it as UTF-8)")
                .filter(any -> EARLY_NULS.matcher(start).lookingAt());
    }

    /** Returns why the {@link #unchecked} text of a file cannot be used, and what to do; empty if it can. */
    public static Optional<String> fault(String text) {
        return faultOfStart(text).or(() -> isDecoded(text) ? Optional.empty() : Optional.of(firstBadLine(text)));
    }

    private static String firstBadLine(String text) {
        long valid = text.lines().takeWhile(TextFiles::isDecoded).count();
        return "line " + (valid + 1) + " " + NOT_UTF8;
    }

    /** Returns the text of a file's bytes, or throws a {@link RunException} with its name and the {@link #fault}. */
    public static String decode(String name, byte[] bytes) {
        String text = unchecked(bytes);
        fault(text).ifPresent(fault -> {
            throw RunException.input("Cannot read %s: %s", name, fault);
        });
        return text;
    }

    /** Reads a whole file, or throws a {@link RunException} with the reason. */
    public static String read(Storage storage, Path file) {
        return decode(Storage.shown(file), storage.read(file));
    }

    /** Reads a whole local file, or throws a {@link RunException} with the reason. */
    public static String read(java.nio.file.Path file) {
        try {
            return decode(file.toString(), Files.readAllBytes(file));
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: %s", file, LocalFiles.reason(file, e));
        }
    }
}
