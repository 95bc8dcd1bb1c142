package org.waggle.flow.folder;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.storage.Json;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.flow.network.PartReader;

/** Finds embeddings of several vectors: diffusers expands an added token {@code X} in a prompt to {@code X X_1 X_2}. */
final class TextualInversion {
    private static final String RULES = "tokenizer/" + Tokenizer.RULES_FILE;
    private static final String ADDED = "tokenizer/added_tokens.json";

    private TextualInversion() {}

    /** Returns a hint for each multi-vector embedding, with the expanded tokens that a prompt must spell out. */
    static List<Warning> hints(PartReader reader) {
        Set<String> added = new TreeSet<>();
        if (reader.folder().has(RULES)) {
            Json.elements(reader.config(RULES).node().path("added_tokens"))
                    .forEach(token -> added.add(token.path("content").asText()));
        }
        if (reader.folder().has(ADDED)) {
            reader.config(ADDED).node().fieldNames().forEachRemaining(added::add);
        }
        return added.stream()
                .filter(token -> added.contains(token + "_1"))
                .map(token -> WarningKind.MULTI_VECTOR_EMBEDDING.of(
                        "the model's embedding %s has several vectors, and prompts are not expanded as in diffusers: write %s %s"
                                .formatted(token, token, others(token, added))))
                .toList();
    }

    private static String others(String token, Set<String> added) {
        return Stream.iterate(1, i -> i + 1)
                .map(i -> token + "_" + i)
                .takeWhile(added::contains)
                .collect(Collectors.joining(" "));
    }
}
