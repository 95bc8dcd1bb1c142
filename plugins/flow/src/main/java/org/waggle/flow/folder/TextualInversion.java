package org.waggle.flow.folder;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.flow.network.PartReader;

/** Finds embeddings of several vectors: diffusers expands an added token {@code X} in a prompt to {@code X X_1 X_2}. */
final class TextualInversion {
    private static final String RULES = "tokenizer/" + Tokenizer.RULES_FILE;
    private static final String ADDED = "tokenizer/added_tokens.json";

    private TextualInversion() {}

    /** Returns the ids of the further vectors of each such embedding, by the id of its token. */
    static Map<Integer, List<Integer>> of(PartReader reader) {
        Map<String, Integer> added = new TreeMap<>();
        if (reader.folder().has(ADDED)) {
            reader.config(ADDED)
                    .node()
                    .properties()
                    .forEach(token -> added.put(token.getKey(), token.getValue().asInt()));
        }
        if (reader.folder().has(RULES)) {
            Json.elements(reader.config(RULES).node().path("added_tokens"))
                    .forEach(token -> added.put(
                            token.path("content").asText(), token.path("id").asInt()));
        }
        Map<Integer, List<Integer>> further = new TreeMap<>();
        added.forEach((token, id) -> further.put(
                id,
                Stream.iterate(1, i -> added.containsKey(token + "_" + i), i -> i + 1)
                        .map(i -> Objects.requireNonNull(added.get(token + "_" + i)))
                        .toList()));
        further.values().removeIf(List::isEmpty);
        return further;
    }
}
