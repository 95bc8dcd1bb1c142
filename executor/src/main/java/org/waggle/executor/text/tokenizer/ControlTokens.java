package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The texts that a tokenizer turns into control tokens wherever they occur.
 *
 * @param special its special tokens, such as {@code <|im_end|>}
 * @param all these and its added tags, such as Qwen's {@code </tool_response>}
 */
public record ControlTokens(List<String> special, List<String> all) {
    /** Reads the {@code added_tokens} of a {@code tokenizer.json}. */
    static ControlTokens of(JsonNode added) {
        ControlTokens tokens = new ControlTokens(new ArrayList<>(), new ArrayList<>());
        for (JsonNode token : added) {
            String text = token.path("content").asText();
            boolean isSpecial = token.path("special").asBoolean() && text.codePointCount(0, text.length()) > 1;
            if (isSpecial) {
                tokens.special.add(text);
            }
            if (isSpecial || text.matches("<.+>|\\[.+]")) {
                tokens.all.add(text);
            }
        }
        return tokens;
    }
}
