package org.waggle.executor.score.reward.judge;

import java.util.List;
import org.waggle.common.data.Seed;

/**
 * A generation request to a language model.
 *
 * @param text the prompt
 * @param replies number of responses to sample, at least 1
 * @param seed sampling seed, from which each response's seed is derived
 * @param images the files of the images that precede the text
 */
public record GenerationRequest(String text, int replies, Seed seed, List<byte[]> images) {
    /** Creates a request without images. */
    public GenerationRequest(String text, int replies, Seed seed) {
        this(text, replies, seed, List.of());
    }
}
