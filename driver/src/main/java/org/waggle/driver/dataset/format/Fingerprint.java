package org.waggle.driver.dataset.format;

import java.nio.ByteBuffer;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * The first 128 bits of a SHA-256 hash, used to compare texts.
 *
 * @param bits 16 bytes
 */
public record Fingerprint(byte[] bits) {
    private static final int BYTES = 16;
    private static final Pattern WHITE_SPACE = Pattern.compile("\\s+", Pattern.UNICODE_CHARACTER_CLASS);
    private static final double TO_UNIT = 0x1.0p-53;

    /** Hashes a question after normalizing it to NFC, collapsing whitespace and stripping it. */
    public static Fingerprint question(String text) {
        String composed = Normalizer.normalize(text, Normalizer.Form.NFC);
        return of(WHITE_SPACE.matcher(composed).replaceAll(" ").strip());
    }

    /** Hashes a text without normalizing it. */
    public static Fingerprint of(String text) {
        byte[] hash = DigestUtils.sha256(text);
        return new Fingerprint(Arrays.copyOf(hash, BYTES));
    }

    /** Returns a copy whose first 64 bits encode {@code position}, so that fingerprints sort by position. */
    public Fingerprint at(long position) {
        return new Fingerprint(
                ByteBuffer.wrap(bits.clone()).putLong(position ^ Long.MIN_VALUE).array());
    }

    /** Returns the first 64 bits in hexadecimal. */
    public String name() {
        return HexFormat.of().formatHex(bits, 0, Long.BYTES);
    }

    /** Returns a number in [0, 1), derived from bits that {@link #bucket} does not use. */
    public double share() {
        return (ByteBuffer.wrap(bits).getLong(Long.BYTES) >>> 11) * TO_UNIT;
    }

    /**
     * Maps this fingerprint to one of {@code buckets} hash ranges, and returns the range's zero-based index. The
     * indices preserve the sort order of fingerprints.
     */
    public int bucket(int buckets) {
        return (int) ((Integer.toUnsignedLong(ByteBuffer.wrap(bits).getInt(0)) * buckets) >>> Integer.SIZE);
    }
}
