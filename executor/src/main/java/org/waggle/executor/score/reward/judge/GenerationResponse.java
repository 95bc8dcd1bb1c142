package org.waggle.executor.score.reward.judge;

import org.waggle.common.data.Reasoning;

/**
 * A language model's response.
 *
 * @param text the generated text; may be empty
 * @param flaw user-facing reason why the response is unusable; empty if it is usable
 */
public record GenerationResponse(String text, String flaw) {
    /**
     * Creates a response. A response truncated at the token limit is marked unusable, because its last line is not the
     * judge's verdict.
     */
    static GenerationResponse of(String text, boolean isCut, int maxTokens) {
        return new GenerationResponse(
                text,
                isCut
                        ? "Cannot read the judge's verdict: its response was truncated after %d tokens (raise sampling.max-tokens)"
                                .formatted(maxTokens)
                        : "");
    }

    /** Returns the text after any reasoning block. */
    public String finalText() {
        return Reasoning.after(text).strip();
    }
}
