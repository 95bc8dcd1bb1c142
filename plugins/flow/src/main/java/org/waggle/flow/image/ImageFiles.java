package org.waggle.flow.image;

import java.awt.color.ColorSpace;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.ImageOutputStream;
import javax.imageio.stream.MemoryCacheImageInputStream;
import javax.imageio.stream.MemoryCacheImageOutputStream;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/** Reads and writes image files with the JDK's codecs. */
public final class ImageFiles {
    /** Larger files are refused. */
    public static final int MAX_BYTES = 64 << 20;

    private static final long MAX_PIXELS = 1L << 24;
    private static final int LEVELS = 255;

    private ImageFiles() {}

    /**
     * Decodes a PNG, JPEG, GIF, BMP or TIFF file to gray or RGB. Transparency and EXIF orientation are ignored.
     *
     * @throws RunException if it is corrupt, of another format, or too large
     */
    public static Image decode(byte[] file) {
        if (file.length > MAX_BYTES) {
            throw RunException.input("Invalid image: more than %d bytes (resize it)", MAX_BYTES);
        }
        try (ImageInputStream in = new MemoryCacheImageInputStream(new ByteArrayInputStream(file))) {
            Iterator<ImageReader> readers = ImageIO.getImageReaders(in);
            if (!readers.hasNext() || file.length < 2 || file[0] == 0) {
                throw RunException.input("Invalid image: unknown format (must be PNG, JPEG, GIF, BMP or TIFF)");
            }
            return of(read(readers.next(), in));
        } catch (RunException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw RunException.input("Invalid image: it is corrupt (%s)", OneLine.ofRoot(e));
        }
    }

    private static BufferedImage read(ImageReader reader, ImageInputStream in) throws IOException {
        try {
            reader.setInput(in, true, true);
            if ((long) reader.getWidth(0) * reader.getHeight(0) > MAX_PIXELS) {
                throw RunException.input(
                        "Invalid image: %d × %d pixels (must be at most %d in all)",
                        reader.getWidth(0), reader.getHeight(0), MAX_PIXELS);
            }
            if (reader.getWidth(0) * reader.getHeight(0) == 1) {
                throw RunException.input("Invalid image: 1 × 1 pixel (must be larger)");
            }
            // The JPEG reader fills in what a truncated file lacks, and only warns.
            List<String> warnings = new ArrayList<>();
            reader.addIIOReadWarningListener((source, warning) -> warnings.add(warning));
            BufferedImage image = reader.read(0);
            if (warnings.stream().anyMatch(warning -> warning.matches("(?is).*(truncated|premature).*"))) {
                throw new IOException("the file is truncated");
            }
            return image;
        } finally {
            reader.dispose();
        }
    }

    private static Image of(BufferedImage image) {
        int height = image.getHeight();
        int width = image.getWidth();
        int bits = image.getColorModel().getComponentSize(0);
        // Such samples have no agreed value for white.
        if (bits > Short.SIZE) {
            throw RunException.input(
                    "Invalid image: %d bits per sample (must be integers of at most 16; convert it)", bits);
        }
        // getRGB would treat gray levels as linear light, and brighten them.
        if (image.getColorModel().getColorSpace().getType() == ColorSpace.TYPE_GRAY) {
            float[] gray = image.getRaster().getSamples(0, 0, width, height, 0, (float[]) null);
            float white = (1 << bits) - 1f;
            for (int i = 0; i < gray.length; i++) {
                gray[i] /= white;
            }
            return new Image(1, height, width, gray);
        }
        if (image.getColorModel().getColorSpace().getType() == ColorSpace.TYPE_CMYK) {
            return ofInks(image);
        }
        int[] pixels = image.getRGB(0, 0, width, height, null, 0, width);
        float[] values = new float[3 * pixels.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (float) ((pixels[i % pixels.length] >> (16 - 8 * (i / pixels.length))) & LEVELS) / LEVELS;
        }
        return new Image(3, height, width, values);
    }

    /** Converts CMYK as Pillow does, where getRGB would brighten it. */
    private static Image ofInks(BufferedImage image) {
        int pixels = image.getHeight() * image.getWidth();
        float[] inks = image.getRaster().getPixels(0, 0, image.getWidth(), image.getHeight(), (float[]) null);
        int bands = inks.length / pixels;
        float full = (1 << image.getColorModel().getComponentSize(0)) - 1f;
        float[] values = new float[3 * pixels];
        for (int i = 0; i < values.length; i++) {
            int first = i % pixels * bands;
            values[i] = (1 - inks[first + i / pixels] / full) * (1 - inks[first + 3] / full);
        }
        return new Image(3, image.getHeight(), image.getWidth(), values);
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

    private static byte[] encoded(Image image, String format, Consumer<ImageWriteParam> settings) {
        int type = image.channels() == 1 ? BufferedImage.TYPE_BYTE_GRAY : BufferedImage.TYPE_INT_RGB;
        BufferedImage pixels = new BufferedImage(image.width(), image.height(), type);
        int[] band = new int[image.height() * image.width()];
        for (int channel = 0; channel < image.channels(); channel++) {
            int first = channel * band.length;
            Arrays.setAll(band, i -> (int) Math.rint(LEVELS * image.values()[first + i]));
            pixels.getRaster().setSamples(0, 0, image.width(), image.height(), channel, band);
        }
        ImageWriter writer = ImageIO.getImageWritersByFormatName(format).next();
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
