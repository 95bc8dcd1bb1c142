package org.waggle.flow.image;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import javax.imageio.IIOImage;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.spi.ImageWriterSpi;
import javax.imageio.stream.ImageOutputStream;
import javax.imageio.stream.MemoryCacheImageOutputStream;
import org.waggle.common.failure.RunException;
import org.waggle.vision.image.ImageCodecs;
import org.waggle.vision.image.Orientation;
import org.waggle.vision.image.Size;

/** Reads and writes the image files of diffusion models. */
public final class ImageFiles {
    /** Maximum number of pixels in an image file, as in Pillow. */
    private static final long MAX_PIXELS = 178_956_970;

    /** Larger images are subsampled while decoding, which bounds memory use. */
    private static final long MAX_DECODED_PIXELS = 1L << 25;

    private static final int LEVELS = 255;

    private ImageFiles() {}

    /**
     * Decodes a PNG, JPEG, WebP, GIF, BMP, TIFF or PNM file to gray or RGB, upright by its EXIF orientation.
     * Transparency is ignored. An image of more than 2^24 pixels is scaled down.
     *
     * @throws RunException if it is corrupt, of another format, or too large
     */
    public static Image decode(byte[] file) {
        Size size = ImageCodecs.size(file);
        size.requireAtMost(MAX_PIXELS);
        if (size.pixels() == 1) {
            throw RunException.input("Invalid image: 1 × 1 pixel (must be larger)");
        }
        int stride = (int) Math.ceil(Math.sqrt((double) size.pixels() / MAX_DECODED_PIXELS));
        return ImageCodecs.decode(file, stride, image -> new Pixels(image).upright(Orientation.of(file)));
    }

    static byte[] png(Image image) {
        return encoded(image, "png", parameters -> {});
    }

    /** Encodes a baseline JPEG file with a quality in [1, 100]. */
    public static byte[] jpeg(Image image, int quality) {
        return encoded(image, "jpeg", parameters -> {
            parameters.setCompressionMode(ImageWriteParam.MODE_EXPLICIT);
            parameters.setCompressionQuality(quality / 100f);
        });
    }

    private static ImageWriter writer(String format) {
        ImageWriterSpi codec = ImageCodecs.ofJdk(ImageWriterSpi.class)
                .filter(each -> List.of(each.getFormatNames()).contains(format))
                .findFirst()
                .orElseThrow();
        try {
            return codec.createWriterInstance();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] encoded(Image image, String format, Consumer<ImageWriteParam> settings) {
        int type = image.channels() == 1 ? BufferedImage.TYPE_BYTE_GRAY : BufferedImage.TYPE_INT_RGB;
        BufferedImage pixels = new BufferedImage(image.width(), image.height(), type);
        int[] band = new int[image.height() * image.width()];
        for (int channel = 0; channel < image.channels(); channel++) {
            int first = channel * band.length;
            Arrays.setAll(band, i -> (int) Math.rint(LEVELS * image.values()[first + i]));
            pixels.getRaster().setSamples(0, 0, image.width(), image.height(), channel, band);
        }
        ImageWriter writer = writer(format);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ImageOutputStream out = new MemoryCacheImageOutputStream(bytes)) {
            ImageWriteParam parameters = writer.getDefaultWriteParam();
            settings.accept(parameters);
            writer.setOutput(out);
            writer.write(null, new IIOImage(pixels, null, null), parameters);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            writer.dispose();
        }
        return bytes.toByteArray();
    }
}
