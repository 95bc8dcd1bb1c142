package org.waggle.executor.score.reward.judge;

import java.util.List;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;

/** Generates text with a local or served language model. */
public interface TextGenerator {
    /** Returns the responses in order, [questions][responses]. Deterministic for a local model. */
    List<List<GenerationResponse>> responses(List<GenerationRequest> requests, SamplingSettings settings);

    /** Generates a single response. */
    default GenerationResponse response(String prompt, Seed seed, SamplingSettings settings) {
        return responses(List.of(new GenerationRequest(prompt, 1, seed)), settings)
                .get(0)
                .get(0);
    }

    /** Whether the model also gets the images of the judged problem, before each text. */
    default boolean showsImages() {
        return false;
    }

    /** Masks secrets in a text that is about to be stored. Parse it first, as masking could change a verdict. */
    default String redacted(String text) {
        return text;
    }
}
