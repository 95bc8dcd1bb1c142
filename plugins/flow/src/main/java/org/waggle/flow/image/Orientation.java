package org.waggle.flow.image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * How a file's pixels are turned to be upright: its EXIF orientation, else that of its XMP data, as in Pillow. Only
 * this tag is read, so damage elsewhere in the metadata, which is common, does not matter.
 *
 * @param value in [1, 8], as EXIF defines it; 1 is upright
 */
record Orientation(int value) {
    private static final short TAG = 0x0112;
    private static final int ENTRY_BYTES = 12;
    private static final int JPEG_METADATA = 0xE1;
    private static final int JPEG_PIXELS = 0xDA;
    private static final String EXIF = "Exif\0\0";
    private static final Pattern XMP = Pattern.compile("tiff:Orientation(?:=\"|>)([0-9])");

    /** Returns the orientation of a JPEG, PNG, WebP or TIFF file; upright if it has no valid one. */
    static Orientation of(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        List<ByteBuffer> blocks = blocks(bytes);
        int value = IntStream.concat(
                        blocks.stream().flatMapToInt(block -> ofExif(block).stream()),
                        blocks.stream().filter(block -> !isTiff(block)).flatMapToInt(Orientation::ofXmp))
                .findFirst()
                .orElse(1);
        return new Orientation(value >= 1 && value <= 8 ? value : 1);
    }

    /** Whether rows become columns. */
    boolean isTransposed() {
        return value >= 5;
    }

    /**
     * Maps pixel (x, y) of the stored image to its index in the upright image. The width and height are the stored
     * image's.
     */
    int index(int x, int y, int width, int height) {
        int column = value == 2 || value == 3 || value >= 7 ? width - 1 - x : x;
        int row = value == 3 || value == 4 || value == 6 || value == 7 ? height - 1 - y : y;
        return isTransposed() ? column * height + row : row * width + column;
    }

    /** Returns the parts of a file that may hold EXIF or XMP data. */
    private static List<ByteBuffer> blocks(ByteBuffer file) {
        if (has(file, 0, "\u00FF\u00D8")) {
            return segments(file);
        }
        if (has(file, 1, "PNG")) {
            return chunks(file, 8, 0, List.of("eXIf", "iTXt"));
        }
        if (has(file, 0, "RIFF")) {
            return chunks(file.order(ByteOrder.LITTLE_ENDIAN), 12, 4, List.of("EXIF", "XMP "));
        }
        return isTiff(file) ? List.of(file) : List.of();
    }

    private static List<ByteBuffer> segments(ByteBuffer jpeg) {
        List<ByteBuffer> found = new ArrayList<>();
        int at = 2;
        while (at + 4 <= jpeg.limit() && Byte.toUnsignedInt(jpeg.get(at + 1)) != JPEG_PIXELS) {
            if (jpeg.get(at) != -1 || jpeg.get(at + 1) == -1) {
                // Padding between segments.
                at++;
                continue;
            }
            int length = Short.toUnsignedInt(jpeg.getShort(at + 2));
            if (Byte.toUnsignedInt(jpeg.get(at + 1)) == JPEG_METADATA && length >= 2) {
                found.add(jpeg.slice(at + 4, Math.min(length - 2, jpeg.limit() - at - 4)));
            }
            at += 2 + length;
        }
        return found;
    }

    /**
     * Returns the chunks with the given names. A PNG chunk consists of length, name, data and checksum; a RIFF chunk of
     * name, length and data padded to an even length.
     */
    private static List<ByteBuffer> chunks(ByteBuffer file, int first, int lengthOffset, List<String> names) {
        List<ByteBuffer> found = new ArrayList<>();
        int at = first;
        while (at + 8 <= file.limit()) {
            int length = file.getInt(at + lengthOffset);
            if (length < 0 || length > file.limit() - at - 8) {
                break;
            }
            int name = at + 4 - lengthOffset;
            if (names.stream().anyMatch(each -> has(file, name, each))) {
                found.add(file.slice(at + 8, length));
            }
            at += 8 + length + (lengthOffset == 0 ? 4 : length % 2);
        }
        return found;
    }

    private static boolean isTiff(ByteBuffer block) {
        return has(block, 0, "II*\0") || has(block, 0, "MM\0*");
    }

    private static OptionalInt ofExif(ByteBuffer block) {
        ByteBuffer tiff = has(block, 0, EXIF) ? block.slice(EXIF.length(), block.limit() - EXIF.length()) : block;
        if (!isTiff(tiff) || tiff.limit() < 8) {
            return OptionalInt.empty();
        }
        tiff.order(has(tiff, 0, "II") ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
        int directory = tiff.getInt(4);
        if (directory < 0 || directory > tiff.limit() - 2) {
            return OptionalInt.empty();
        }
        int entries =
                Math.min(Short.toUnsignedInt(tiff.getShort(directory)), (tiff.limit() - directory - 2) / ENTRY_BYTES);
        return IntStream.range(0, entries)
                .map(entry -> directory + 2 + entry * ENTRY_BYTES)
                .filter(at -> tiff.getShort(at) == TAG)
                // Type 3 has 16 bits; some cameras write 32.
                .map(at -> tiff.getShort(at + 2) == 3 ? tiff.getShort(at + 8) : tiff.getInt(at + 8))
                .findFirst();
    }

    private static IntStream ofXmp(ByteBuffer block) {
        return XMP.matcher(StandardCharsets.ISO_8859_1.decode(block.duplicate()))
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)));
    }

    private static boolean has(ByteBuffer bytes, int at, String text) {
        return at + text.length() <= bytes.limit()
                && IntStream.range(0, text.length()).allMatch(i -> bytes.get(at + i) == (byte) text.charAt(i));
    }
}
