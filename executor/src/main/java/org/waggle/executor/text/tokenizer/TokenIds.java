package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Maps token text to ids. Tokens added by other files are numbered after those in {@code tokenizer.json}. */
final class TokenIds {
    private final JsonNode vocabulary;
    private final Map<String, Integer> added = new HashMap<>();
    private final int firstFree;
    private final int size;

    /**
     * Builds the mapping.
     *
     * @param rules content of {@code tokenizer.json}
     * @param missing tokens to add, in order; the library gives each the next free id
     * @param size the model's vocabulary size
     */
    TokenIds(JsonNode rules, List<ObjectNode> missing, OptionalInt size) {
        vocabulary = byText(rules.path("model").path("vocab"));
        int free = rules.path("model").path("vocab").size();
        for (JsonNode token : rules.path(Tokenizer.ADDED)) {
            int id = token.path("id").asInt();
            DeclaredTokens.content(token).ifPresent(text -> added.putIfAbsent(text, id));
            free = Math.max(free, id + 1);
        }
        this.firstFree = free;
        this.size = size.orElse(free);
        for (ObjectNode token : missing) {
            String text = token.path("content").asText();
            if (!added.containsKey(text) && !vocabulary.path(text).isInt()) {
                added.put(text, free++);
            }
        }
    }

    /** Returns the vocabulary as a map from text to id, converting Unigram's list of scored pieces if necessary. */
    private static JsonNode byText(JsonNode vocabulary) {
        if (!vocabulary.isArray()) {
            return vocabulary;
        }
        ObjectNode ids = JsonNodeFactory.instance.objectNode();
        for (int id = 0; id < vocabulary.size(); id++) {
            ids.put(vocabulary.path(id).path(0).asText(), id);
        }
        return ids;
    }

    /** Returns a token's id, if it is in {@code tokenizer.json} or within the model's vocabulary size. */
    OptionalInt known(String text) {
        int id = id(text);
        return id >= 0 && id < Math.max(firstFree, size) ? OptionalInt.of(id) : OptionalInt.empty();
    }

    /** Returns a token's id, which may exceed the model's vocabulary; -1 if there is no such token. */
    int id(String text) {
        return added.getOrDefault(text, vocabulary.path(text).asInt(-1));
    }
}
