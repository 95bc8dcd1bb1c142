package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Reasoning;
import org.waggle.common.storage.Json;

/**
 * Keeps Gemma 4's reasoning tags in decoded text, as Qwen's are. They are published as special tokens, and without them
 * a completion's reasoning would run into its answer. Token ids are not affected.
 */
final class KeptTags {
    private static final String SPECIAL = "special";

    private KeptTags() {}

    /**
     * Returns the tokens to merge into {@code tokenizer.json}, followed by the tags as ordinary added tokens.
     *
     * @param merged what the other files add or change
     * @param added the file's own {@code added_tokens}
     */
    static List<ObjectNode> plus(List<ObjectNode> merged, JsonNode added) {
        Stream<ObjectNode> tags = Stream.concat(Json.elements(added), merged.stream())
                .filter(token -> token.path(SPECIAL).asBoolean())
                .filter(token ->
                        Reasoning.CHANNEL_TAGS.contains(token.path("content").asText()))
                .map(token -> token.<ObjectNode>deepCopy().put(SPECIAL, false));
        return Stream.concat(merged.stream(), tags).toList();
    }
}
