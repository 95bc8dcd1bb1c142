package org.waggle.executor.engine.decoding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.waggle.executor.engine.EmbeddedImage;

/** What it takes to compute a sequence again after it has lost its pages: its tokens and its images. */
final class SlotHistory {
    private final int[] prompt;
    private final List<EmbeddedImage> images = new ArrayList<>();
    private int[] later = {};
    private int count;

    SlotHistory(int[] prompt, List<EmbeddedImage> images) {
        this.prompt = prompt;
        this.images.addAll(images);
    }

    int[] prompt() {
        return prompt;
    }

    List<EmbeddedImage> images() {
        return images;
    }

    /** Returns the tokens between the prompt and a position. */
    int[] afterPrompt(int end) {
        return Arrays.copyOf(later, end - prompt.length);
    }

    void add(int[] tokens, List<EmbeddedImage> theirImages) {
        if (count + tokens.length > later.length) {
            later = Arrays.copyOf(later, 2 * count + tokens.length);
        }
        System.arraycopy(tokens, 0, later, count, tokens.length);
        count += tokens.length;
        images.addAll(theirImages);
    }

    void replaceLast(int token) {
        later[count - 1] = token;
    }

    SlotHistory copy() {
        SlotHistory copy = new SlotHistory(prompt, images);
        copy.later = later.clone();
        copy.count = count;
        return copy;
    }
}
