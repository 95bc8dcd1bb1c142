package org.waggle.executor.engine.image;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.engine.Policy.ShownImages;

/**
 * The images that a policy is being shown. Single ids have 31 bits and collide in a long run, so an image is recognized
 * by all its ids in order. Thread-safe.
 */
public final class ImageTable {
    private final ImageInput input;
    private final int hidden;

    /** An image is listed once for each time that it is being shown. */
    private final Map<Integer, List<EmbeddedImage>> byFirstId = new HashMap<>();

    /** Creates an empty table for a decoder whose residual stream has this width. */
    public ImageTable(ImageInput input, int hidden) {
        this.input = input;
        this.hidden = hidden;
    }

    /** Returns how the decoder reads images. */
    public ImageInput input() {
        return input;
    }

    int hidden() {
        return hidden;
    }

    /**
     * Adds images until the result is closed.
     *
     * @throws IllegalArgumentException if an image's rows or grid do not fit the decoder
     */
    public ShownImages show(List<EmbeddedImage> images) {
        List<EmbeddedImage> own = List.copyOf(images);
        own.forEach(this::validate);
        own.forEach(this::add);
        AtomicBoolean isOpen = new AtomicBoolean(true);
        return () -> {
            if (isOpen.getAndSet(false)) {
                own.forEach(this::remove);
            }
        };
    }

    /** Returns the images being shown that may start among these ids. */
    public synchronized List<EmbeddedImage> startingIn(int[] ids) {
        return Arrays.stream(ids)
                .filter(ImageIds::isImage)
                .boxed()
                .flatMap(id -> byFirstId.getOrDefault(id, List.of()).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns the image that starts at {@code ids[from]}. Text may interrupt it, and the ids may end before it does.
     */
    synchronized EmbeddedImage find(int[] ids, int from) {
        List<EmbeddedImage> found = byFirstId.getOrDefault(ids[from], List.of()).stream()
                .filter(image -> startsAt(image, ids, from))
                .toList();
        if (found.isEmpty()) {
            throw unknown(ids[from]);
        }
        if (found.stream()
                .anyMatch(image -> !Arrays.equals(image.ids(), found.get(0).ids()))) {
            throw new RunException(
                    FailureKind.INTERNAL,
                    "Cannot read image token %d: the tokens end before they tell two images apart"
                            .formatted(ids[from]));
        }
        return found.get(0);
    }

    static RunException unknown(int id) {
        return new RunException(
                FailureKind.INTERNAL,
                "Cannot read image token %d: it and the tokens around it match no image that the policy is being shown"
                        .formatted(id));
    }

    private static boolean startsAt(EmbeddedImage image, int[] ids, int from) {
        int row = 0;
        for (int i = from; i < ids.length && row < image.ids().length; i++) {
            if (ImageIds.isImage(ids[i]) && ids[i] != image.ids()[row++]) {
                return false;
            }
        }
        return true;
    }

    private synchronized void add(EmbeddedImage image) {
        byFirstId.computeIfAbsent(image.ids()[0], id -> new ArrayList<>()).add(image);
    }

    private synchronized void remove(EmbeddedImage image) {
        byFirstId.computeIfPresent(image.ids()[0], (id, images) -> {
            images.remove(image);
            return images.isEmpty() ? null : images;
        });
    }

    private void validate(EmbeddedImage image) {
        int tokens = image.ids().length;
        boolean hasIds = tokens > 0 && Arrays.stream(image.ids()).allMatch(ImageIds::isImage);
        Check.that(hasIds, "image ids", tokens + " ids", "must be at least one, and all negative");
        int rows = image.embeddings().length;
        Check.that(rows == tokens, "image rows", rows, "must be one for each of %d ids".formatted(tokens));
        int width = hidden * (1 + input.deepLayers());
        String rule = "must be %d for this decoder".formatted(width);
        for (float[] row : image.embeddings()) {
            Check.that(row.length == width, "width of an image's rows", row.length, rule);
        }
        int columns = image.columns();
        Check.that(
                input.hasGrid() ? columns > 0 && tokens % columns == 0 : columns == 0,
                "image columns",
                columns,
                input.hasGrid() ? "must divide its %d tokens".formatted(tokens) : "must be 0 without multimodal RoPE");
    }
}
