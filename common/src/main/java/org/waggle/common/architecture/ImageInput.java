package org.waggle.common.architecture;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.failure.Check;

/**
 * How a decoder reads images. The engine replaces what {@code embed} returns for an image's tokens with the rows of a
 * vision tower, and applies these settings, so the script needs no code for images.
 *
 * @param rotaryAxes for multimodal RoPE (arXiv:2409.12191), the axis of a token's position that each frequency follows:
 *     0 for time, 1 for the row and 2 for the column. Empty if an image's tokens have the positions of text
 * @param bidirectional whether a token of an image also attends to that image's later tokens
 * @param deepLayers how many of the first layers have further rows added to their output (DeepStack, arXiv:2406.04334)
 */
public record ImageInput(List<Integer> rotaryAxes, boolean bidirectional, int deepLayers) implements Serializable {
    /** A decoder that treats an image's rows as it does the embeddings of text. */
    public static final ImageInput PLAIN = new ImageInput(List.of(), false, 0);

    /** The number of axes of a multimodal position. */
    public static final int AXES = 3;

    public ImageInput {
        rotaryAxes.forEach(axis -> Check.that(axis >= 0 && axis < AXES, "rotary axis", axis, "must be 0, 1 or 2"));
        Check.that(deepLayers >= 0, "DeepStack layers", deepLayers, "must be >= 0");
        rotaryAxes = List.copyOf(rotaryAxes);
    }

    /** Whether an image's tokens have the positions of a grid. */
    public boolean hasGrid() {
        return !rotaryAxes.isEmpty();
    }

    void requireFits(List<Block> layers) {
        Check.that(deepLayers <= layers.size(), "DeepStack layers", deepLayers, "must be <= " + layers.size());
        for (Block layer : layers) {
            if (hasGrid() && layer.rotary() != null) {
                int frequencies = layer.rotary().frequencies().size();
                Check.that(
                        rotaryAxes.size() == frequencies,
                        "rotary axes",
                        rotaryAxes.size(),
                        "must be one for each of %d frequencies".formatted(frequencies));
            }
        }
    }
}
