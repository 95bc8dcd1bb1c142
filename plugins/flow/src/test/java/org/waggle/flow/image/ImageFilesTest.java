package org.waggle.flow.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.awt.color.ColorSpace;
import java.awt.image.DataBuffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.imageio.ImageIO;
import javax.imageio.ImageTypeSpecifier;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.flow.schedule.Vectors;

class ImageFilesTest {
    private static Image random(Seed seed) {
        int channels = seed.at("channels").below(2) == 0 ? 1 : 3;
        int height = 2 + (int) seed.at("height").below(20);
        int width = 2 + (int) seed.at("width").below(20);
        return new Image(
                channels,
                height,
                width,
                Vectors.of(channels * height * width, i -> seed.at(i).below(256) / 255f));
    }

    @Test
    void anImageSurvivesPngAsBase64OrDataUri() {
        for (int seed = 0; seed < 50; seed++) {
            Image image = random(new Seed(seed));
            Attachment png = image.encoded();

            assertThat(List.of(png.uri(), Base64.getEncoder().encodeToString(png.bytes())))
                    .allSatisfy(text -> assertThat(ImageSources.read(text))
                            .usingRecursiveComparison()
                            .isEqualTo(image));
        }
    }

    @Test
    void aDamagedFileIsDecodedOrRefusedAsInput() {
        for (int i = 0; i < 400; i++) {
            Seed seed = new Seed(i);
            byte[] file = i % 2 == 0 ? ImageFiles.png(random(seed)) : ImageFiles.jpeg(random(seed), 90);
            file[(int) seed.at("place").below(file.length)] =
                    (byte) seed.at("value").bits();

            Throwable failure = catchThrowable(() -> ImageFiles.decode(file));

            assertThat(Optional.ofNullable(failure).stream())
                    .allSatisfy(each -> assertThat(each)
                            .isInstanceOf(RunException.class)
                            .hasMessageStartingWith("Invalid image: "));
        }
    }

    @Test
    void aTruncatedJpegIsRefused() {
        byte[] file = ImageFiles.jpeg(new Image(1, 64, 64, Vectors.of(64 * 64, i -> new Seed(i).uniform())), 90);

        assertThatThrownBy(() -> ImageFiles.decode(Arrays.copyOf(file, file.length / 2)))
                .hasMessageContaining("corrupt");
    }

    @Test
    void anOversizedImageIsRefusedByItsHeader() {
        byte[] file = ImageFiles.png(random(new Seed(0)));
        ByteBuffer.wrap(file).putInt(16, 30_000).putInt(20, 30_000);

        assertThatThrownBy(() -> ImageFiles.decode(file)).hasMessageContaining("30000 × 30000 pixels");
    }

    @Test
    void aTiffOfFloatsIsRefused() throws IOException {
        ImageTypeSpecifier floats = ImageTypeSpecifier.createInterleaved(
                ColorSpace.getInstance(ColorSpace.CS_GRAY), new int[] {0}, DataBuffer.TYPE_FLOAT, false, false);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        ImageIO.write(floats.createBufferedImage(4, 4), "tiff", file);

        assertThatThrownBy(() -> ImageFiles.decode(file.toByteArray())).hasMessageContaining("32 bits per sample");
    }
}
