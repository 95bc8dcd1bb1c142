package org.waggle.common.swarm;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.fs.Path;

/**
 * A parsed batch file name, which is checked against the signed header when the file is read. The name determines the
 * file's only valid path.
 *
 * @param createdMillis publication time in epoch milliseconds
 * @param peer fingerprint of the signer
 * @param node name of the sending node
 * @param round step of the sender's run
 * @param groups number of groups, at least 1
 */
record OfferName(long createdMillis, String peer, String node, int round, int groups) {
    /**
     * Duration of a time bucket, the period whose published files share a folder. All jobs must use the same value to
     * find each other's files.
     */
    static final long BUCKET_MILLIS = 300_000;

    /**
     * Number of subfolders at each of the two levels below a time bucket's folder. Files are thus hashed into
     * {@code DIGITS * DIGITS} leaf folders, called slots.
     */
    static final int DIGITS = 32;

    static final String NODE = "[A-Za-z0-9][A-Za-z0-9_-]{0,63}";
    private static final Pattern TEXT =
            Pattern.compile("(\\d{13})\\.([0-9a-f]{32})\\.(" + NODE + ")\\.([1-9]\\d{0,8})\\.([1-9]\\d{0,5})\\.waggle");

    static Optional<OfferName> parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        return matcher.matches()
                ? Optional.of(new OfferName(
                        Long.parseLong(matcher.group(1)),
                        matcher.group(2),
                        matcher.group(3),
                        Integer.parseInt(matcher.group(4)),
                        Integer.parseInt(matcher.group(5))))
                : Optional.empty();
    }

    String text() {
        return "%013d.%s.%s.%d.%d.waggle".formatted(createdMillis, peer, node, round, groups);
    }

    /** Returns the index of the time bucket that contains the file's publication time. */
    long bucket() {
        return createdMillis / BUCKET_MILLIS;
    }

    /**
     * Returns the index, from 0 to 1023, of the file's subfolder within its time bucket. The index is a hash of the
     * file name.
     */
    int slot() {
        byte[] hash = DigestUtils.sha256(text());
        return Math.floorMod(hash[0], DIGITS) * DIGITS + Math.floorMod(hash[1], DIGITS);
    }

    /** Returns the file's path under a swarm's folder. */
    Path path(Path swarm) {
        return new Path(slotFolder(new Path(swarm, Long.toString(bucket())), slot()), text());
    }

    static Path slotFolder(Path bucket, int slot) {
        return new Path(new Path(bucket, digit(slot / DIGITS)), digit(slot % DIGITS));
    }

    static String digit(int value) {
        return Integer.toString(value, DIGITS);
    }

    /** Returns a 64-bit hash of the file name and a group index. */
    long positionHash(int index) {
        return GroupHash.bits(DigestUtils.sha256(text() + "#" + index));
    }
}
