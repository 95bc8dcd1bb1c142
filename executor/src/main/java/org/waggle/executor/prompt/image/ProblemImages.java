package org.waggle.executor.prompt.image;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** The image files that a problem's prompt shows, in the order of their placeholders. */
public final class ProblemImages {
    /** A problem without images, for callers that have no other. */
    public static final Problem NONE = new Problem("", "", "", Map.of());

    private static final Map<String, String> SIGNATURES = Map.of(
            "png",
            "\\x89PNG",
            "jpeg",
            "\\xff\\xd8",
            "gif",
            "GIF8",
            "webp",
            "RIFF.{4}WEBP",
            "bmp",
            "BM",
            "tiff",
            "(II\\*|MM.\\*)");

    private ProblemImages() {}

    /** Whether the problem has an image. */
    public static boolean any(Problem problem) {
        return problem.extra().containsKey(ReservedExtra.IMAGES);
    }

    /** Returns the bytes of each image's file; empty for a problem of text. */
    public static List<byte[]> of(Problem problem) {
        return encoded(problem).map(Base64.getDecoder()::decode).toList();
    }

    /** Returns the bytes of the last image's file, without decoding the others; empty for a problem of text. */
    static Optional<byte[]> last(Problem problem) {
        return encoded(problem).reduce((earlier, later) -> later).map(Base64.getDecoder()::decode);
    }

    /** Returns the number of images. */
    public static int count(Problem problem) {
        return (int) encoded(problem).count();
    }

    /** Returns the characters that the images take in the problem. */
    public static int length(Problem problem) {
        return problem.extra().getOrDefault(ReservedExtra.IMAGES, "").length();
    }

    /** Returns the media type of an image file by its signature; {@code application/octet-stream} if it is unknown. */
    public static String mediaType(byte[] image) {
        String start = new String(image, 0, Math.min(12, image.length), StandardCharsets.ISO_8859_1);
        return SIGNATURES.entrySet().stream()
                .filter(type -> start.matches("(?s)" + type.getValue() + ".*"))
                .map(type -> "image/" + type.getKey())
                .findFirst()
                .orElse("application/octet-stream");
    }

    /** Base64 has no quote to escape, and a JSON parser limits a string's length to less than a large photo's. */
    private static Stream<String> encoded(Problem problem) {
        String[] pieces = problem.extra().getOrDefault(ReservedExtra.IMAGES, "").split("\"", -1);
        return IntStream.range(0, pieces.length / 2).mapToObj(image -> pieces[2 * image + 1]);
    }

    /** Returns a problem of text with the images of the problem that it is derived from. */
    public static Problem copied(Problem source, Problem derived) {
        String images = source.extra().get(ReservedExtra.IMAGES);
        return images == null ? derived : ReservedExtra.with(derived, ReservedExtra.IMAGES, images);
    }

    /** Returns a problem of text with these images. */
    public static Problem with(Problem problem, List<byte[]> images) {
        ArrayNode encoded = JsonNodeFactory.instance.arrayNode();
        images.forEach(image -> encoded.add(Base64.getEncoder().encodeToString(image)));
        return images.isEmpty() ? problem : ReservedExtra.with(problem, ReservedExtra.IMAGES, encoded.toString());
    }
}
