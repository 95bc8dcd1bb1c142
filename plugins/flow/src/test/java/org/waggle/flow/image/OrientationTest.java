package org.waggle.flow.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.awt.image.BufferedImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Seed;
import org.waggle.vision.image.Orientation;

class OrientationTest {
    /** Returns a JPEG file that is 3 wide and 2 high, with an APP1 segment. */
    private static byte[] jpeg(byte[] metadata) {
        byte[] plain = ImageFiles.jpeg(new Image(1, 2, 3, new float[] {0, 0.2f, 0.4f, 0.6f, 0.8f, 1}), 100);
        return ByteBuffer.allocate(plain.length + 4 + metadata.length)
                .put(plain, 0, 2)
                .putShort((short) 0xFFE1)
                .putShort((short) (metadata.length + 2))
                .put(metadata)
                .put(plain, 2, plain.length - 2)
                .array();
    }

    private static byte[] exif(int orientation) {
        return ByteBuffer.allocate(32)
                .put("Exif\0\0MM\0*".getBytes(StandardCharsets.US_ASCII))
                .putInt(8)
                .putShort((short) 1)
                .putInt(0x0112_0003)
                .putInt(1)
                .putShort((short) orientation)
                .array();
    }

    /** The stored rows are 012 and 345. The upright ones follow from the EXIF standard's table of tag 274. */
    @ParameterizedTest
    @CsvSource({
        "1, 3, 012345",
        "2, 3, 210543",
        "3, 3, 543210",
        "4, 3, 345012",
        "5, 2, 031425",
        "6, 2, 304152",
        "7, 2, 524130",
        "8, 2, 251403",
        "0, 3, 012345"
    })
    void aPhotoIsTurnedUpright(int orientation, int width, String levels) {
        Image image = ImageFiles.decode(jpeg(exif(orientation)));

        assertThat(image.width()).isEqualTo(width);
        assertThat(IntStream.range(0, 6)
                        .mapToObj(i -> String.valueOf(Math.round(5 * image.values()[i])))
                        .collect(Collectors.joining()))
                .isEqualTo(levels);
    }

    @Test
    void xmpCountsWithoutExif() {
        byte[] xmp = "http://ns.adobe.com/xap/1.0/\0<x tiff:Orientation=\"8\"/>".getBytes(StandardCharsets.US_ASCII);

        assertThat(Orientation.of(jpeg(xmp)).value()).isEqualTo(8);
    }

    @Test
    void damagedMetadataStillGivesAnOrientation() {
        byte[][] files = {
            jpeg(exif(6)),
            ImageFiles.png(new Image(1, 2, 2, new float[4])),
            Arrays.copyOfRange(exif(6), 6, 32),
            "RIFF\0\0\0\0WEBPEXIF\10\0\0\0II*\0\4\0\0\0".getBytes(StandardCharsets.US_ASCII)
        };
        for (int i = 0; i < 4000; i++) {
            Seed seed = new Seed(i);
            byte[] file = Arrays.copyOf(
                    files[i % files.length], 1 + (int) seed.at("length").below(60));
            file[(int) seed.at("place").below(file.length)] =
                    (byte) seed.at("value").bits();

            assertThat(Orientation.of(file).value()).isBetween(1, 8);
        }
    }

    @Test
    @Tag("slow")
    void aPhotoOf24MegapixelsIsAveragedDown() {
        BufferedImage photo = new BufferedImage(6000, 4000, BufferedImage.TYPE_BYTE_GRAY);
        photo.getRaster().setSample(0, 0, 0, 255);

        Image image = new Pixels(photo).upright(new Orientation(6));

        assertThat(new int[] {image.height(), image.width()}).containsExactly(3000, 2000);
        assertThat(image.values()[1999]).isEqualTo(0.25f);
    }
}
