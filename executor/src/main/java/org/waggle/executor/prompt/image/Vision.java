package org.waggle.executor.prompt.image;

import java.util.List;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;

/**
 * How a multimodal language model reads images: its processor, and its frozen tower with the connector. An image is the
 * bytes of its file. Implementations are immutable and thread-safe.
 */
public interface Vision {
    /** Returns the text that the chat template writes for one image, and that {@link Layout#text} replaces. */
    String placeholder();

    /** Returns the id of the token that takes one row of an image's embeddings. */
    int imageToken();

    /** Returns every setting that decides an image's pixels or layout, as text that is equal for equal settings. */
    String settings();

    /**
     * Returns an image's place in a prompt. It reads only the file's header.
     *
     * @throws org.waggle.common.failure.RunException if the file is no image, or its size is unsupported
     */
    Layout layout(byte[] image);

    /**
     * Returns the coordinates in which the family was trained to locate things on an image, or the image's own pixels
     * if it has no such convention. It reads only the file's header.
     */
    ImageGrid grid(byte[] image);

    /**
     * Decodes a whole image, to find damage that its header does not show.
     *
     * @throws org.waggle.common.failure.RunException if the image cannot be used
     */
    void validate(byte[] image);

    /**
     * Returns the tower and connector, whose weights are named as transformers' current model class names them. Its
     * output is {@link org.waggle.executor.engine.EmbeddedImage#embeddings}.
     */
    ModuleDefinition tower();

    /** Returns the names that a weight of the {@link #tower} may have in a checkpoint, starting with its own. */
    List<String> spellings(String weight);

    /** Returns the inputs of the {@link #tower} for one image. */
    List<TensorRows> inputs(byte[] image);

    /** Returns the most float32 values that the {@link #tower} holds at once for the largest image, besides weights. */
    long activations();

    /**
     * An image's place in a prompt.
     *
     * @param text what replaces the placeholder before the prompt is tokenized
     * @param tokens how often the image token occurs in the text
     * @param columns width of the tokens' grid if the decoder gives them two-dimensional positions, else 0
     */
    record Layout(String text, int tokens, int columns) {}
}
