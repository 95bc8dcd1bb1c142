package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The token that each id of a {@code tokenizer.json} stands for. */
public record Vocabulary(SortedMap<Integer, String> tokens) {
    /** Reads the vocabulary from a model's files, given as contents by name. */
    public static Vocabulary of(Map<String, String> files) {
        JsonNode rules = UntrustedJson.object(files, Tokenizer.RULES_FILE);
        JsonNode listed = rules.path("model").path("vocab");
        SortedMap<Integer, String> tokens = new TreeMap<>();
        // A Unigram model lists each token with its score; the others map tokens to ids.
        for (int id = 0; listed.isArray() && id < listed.size(); id++) {
            tokens.put(id, listed.path(id).path(0).asText());
        }
        listed.properties().forEach(token -> tokens.put(token.getValue().asInt(), token.getKey()));
        rules.path(Tokenizer.ADDED)
                .forEach(token -> tokens.put(
                        token.path("id").asInt(), token.path("content").asText()));
        return new Vocabulary(tokens);
    }

    /**
     * Returns the first id that stands for different tokens in two vocabularies, if any. An id that only one of them
     * uses is no conflict: models have spare rows, which a fine-tuned one may give to new tokens.
     */
    public Optional<Integer> firstConflict(Vocabulary other) {
        return tokens.entrySet().stream()
                .filter(token -> !other.tokens
                        .getOrDefault(token.getKey(), token.getValue())
                        .equals(token.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
