package org.waggle.flow.image;

import com.twelvemonkeys.imageio.plugins.pnm.PNMImageReaderSpi;
import com.twelvemonkeys.imageio.plugins.webp.WebPImageReaderSpi;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageReadParam;
import javax.imageio.ImageReader;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.spi.IIORegistry;
import javax.imageio.spi.ImageReaderSpi;
import javax.imageio.spi.ImageWriterSpi;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.ImageOutputStream;
import javax.imageio.stream.MemoryCacheImageInputStream;
import javax.imageio.stream.MemoryCacheImageOutputStream;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/** Reads and writes image files with the JDK's codecs, and those of TwelveMonkeys for WebP and PNM. */
public final class ImageFiles {
    /** Maximum size of an image file; larger files are rejected. */
    public static final int MAX_BYTES = 64 << 20;

    /** Maximum number of pixels in an image file, as in Pillow. */
    private static final long MAX_PIXELS = 178_956_970;

    /** Larger images are subsampled while decoding, which bounds memory use. */
    private static final long MAX_DECODED_PIXELS = 1L << 25;

    private static final int LEVELS = 255;
    private static final List<ImageReaderSpi> READERS = Stream.concat(
                    ofJdk(ImageReaderSpi.class),
                    Stream.<ImageReaderSpi>of(new WebPImageReaderSpi(), new PNMImageReaderSpi()))
            .filter(codec -> !List.of(codec.getFormatNames()).contains("wbmp"))
            .toList();

    private ImageFiles() {}

    /**
     * Returns only the JDK's own codecs, because other codecs on the class path would give different pixels and file
     * sizes.
     */
    private static <T> Stream<T> ofJdk(Class<T> kind) {
        Iterable<T> all = () -> IIORegistry.getDefaultInstance().getServiceProviders(kind, false);
        return StreamSupport.stream(all.spliterator(), false)
                .filter(codec -> codec.getClass().getModule().equals(ImageIO.class.getModule()));
    }

    /**
     * Decodes a PNG, JPEG, WebP, GIF, BMP, TIFF or PNM file to gray or RGB, upright by its EXIF orientation.
     * Transparency is ignored. An image of more than 2^24 pixels is scaled down.
     *
     * @throws RunException if it is corrupt, of another format, or too large
     */
    public static Image decode(byte[] file) {
        if (file.length > MAX_BYTES) {
            throw RunException.input("Invalid image: more than %d bytes (resize it)", MAX_BYTES);
        }
        try (ImageInputStream in = new MemoryCacheImageInputStream(new ByteArrayInputStream(file))) {
            for (ImageReaderSpi codec : READERS) {
                if (file.length >= Long.BYTES && codec.canDecodeInput(in)) {
                    return new Pixels(read(codec.createReaderInstance(), in)).upright(Orientation.of(file));
                }
            }
            throw RunException.input(
                    "Invalid image: unknown format (must be PNG, JPEG, WebP, GIF, BMP, TIFF or PNM; convert it)");
        } catch (RunException e) {
            throw e;
        } catch (EOFException e) {
            throw RunException.input("Invalid image: it is corrupt (the file is truncated)");
        } catch (IOException | RuntimeException e) {
            throw RunException.input("Invalid image: it is corrupt (%s)", OneLine.ofRoot(e));
        }
    }

    private static BufferedImage read(ImageReader reader, ImageInputStream in) throws IOException {
        try {
            reader.setInput(in, true, true);
            long pixels = (long) reader.getWidth(0) * reader.getHeight(0);
            if (pixels > MAX_PIXELS) {
                throw RunException.input(
                        "Invalid image: %d × %d pixels (must be at most %d in all)",
                        reader.getWidth(0), reader.getHeight(0), MAX_PIXELS);
            }
            if (pixels == 1) {
                throw RunException.input("Invalid image: 1 × 1 pixel (must be larger)");
            }
            ImageReadParam parameters = reader.getDefaultReadParam();
            int stride = (int) Math.ceil(Math.sqrt((double) pixels / MAX_DECODED_PIXELS));
            parameters.setSourceSubsampling(stride, stride, 0, 0);
            // The JPEG reader fills in what a truncated file lacks, and only warns.
            List<String> warnings = new ArrayList<>();
            reader.addIIOReadWarningListener((source, warning) -> warnings.add(warning));
            BufferedImage image = reader.read(0, parameters);
            if (warnings.stream().anyMatch(warning -> warning.matches("(?is).*(truncated|premature).*"))) {
                throw new IOException("the file is truncated");
            }
            return image;
        } finally {
            reader.dispose();
        }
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
        ImageWriterSpi codec = ofJdk(ImageWriterSpi.class)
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
