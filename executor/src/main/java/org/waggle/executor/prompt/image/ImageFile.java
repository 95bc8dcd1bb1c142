package org.waggle.executor.prompt.image;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.codec.digest.DigestUtils;
import org.waggle.common.data.Problem;

/**
 * The file of a prompt's image, which is named by its content.
 *
 * @param bytes the whole file
 */
public record ImageFile(byte[] bytes) {
    /** The start of every {@link #reference}. Alone, it marks a placeholder that has no image yet. */
    public static final String REFERENCE = "waggle-image:";

    private static final int NAME_BYTES = 16;
    private static final Set<String> BROWSER_FORMATS = Set.of("png", "jpeg", "gif", "webp", "bmp");

    /** Returns a problem's images, in the order of their placeholders. */
    public static List<ImageFile> of(Problem problem) {
        return ProblemImages.of(problem).stream().map(ImageFile::new).toList();
    }

    /** Returns 128 bits of the file's SHA-256 hash in hexadecimal, with the extension of its format. */
    public String name() {
        byte[] hash = DigestUtils.sha256(bytes);
        return HexFormat.of().formatHex(hash, 0, NAME_BYTES) + "." + format().orElse("image");
    }

    /** Returns the text that stands for the image in a dataset's row, so that a problem holds the file only once. */
    public String reference() {
        return REFERENCE + name();
    }

    /** Returns the file as a data URI; empty if browsers do not show its format. */
    public Optional<String> uri() {
        String start = "data:" + ProblemImages.mediaType(bytes) + ";base64,";
        return format().filter(BROWSER_FORMATS::contains)
                .map(format -> start + Base64.getEncoder().encodeToString(bytes));
    }

    /** Returns the subtype of the file's media type, such as png. */
    private Optional<String> format() {
        return Optional.of(ProblemImages.mediaType(bytes))
                .filter(type -> type.startsWith("image/"))
                .map(type -> type.substring(type.indexOf('/') + 1));
    }
}
