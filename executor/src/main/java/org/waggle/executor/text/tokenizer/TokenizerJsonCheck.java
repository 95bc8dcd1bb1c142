package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.RunException;

/** Rejects a {@code tokenizer.json} that would crash the native library or exhaust memory, before it is loaded. */
final class TokenizerJsonCheck {
    /** Maximum regex nesting: far above real tokenizers, and far below a stack overflow that kills the process. */
    private static final int MAX_DEPTH = 200;

    /**
     * Maximum number of characters that one character may expand into under all normalizers together; NFKC needs up to
     * 18.
     */
    private static final long MAX_GROWTH = 64;

    private TokenizerJsonCheck() {}

    /**
     * Validates the content of {@code tokenizer.json}.
     *
     * @throws RunException if a regular expression nests too deeply or repeats an ambiguous group, a replacement has an
     *     empty pattern or expands text too much, or a normalizer's table is corrupt
     */
    static void check(JsonNode rules) {
        for (String pattern : rules.findValuesAsText("Regex")) {
            int depth = depth(pattern);
            if (depth > MAX_DEPTH) {
                throw RunException.input(
                        "Invalid %s: a regular expression nests brackets %d deep (must be <= %d)",
                        Tokenizer.RULES_FILE, depth, MAX_DEPTH);
            }
            if (AmbiguousRepetition.isIn(pattern)) {
                throw RunException.input(
                        "Invalid %s: regular expression '%s' repeats an ambiguous group (this can cause"
                                + " catastrophic backtracking)",
                        Tokenizer.RULES_FILE, pattern);
            }
        }
        checkReplacements(rules);
    }

    private static void checkReplacements(JsonNode rules) {
        long growth = 1;
        for (JsonNode normalizer : normalizers(rules.path("normalizer"))) {
            String type = normalizer.path("type").asText();
            if (type.equals("Precompiled") || normalizer.has("precompiled_charsmap")) {
                int longest = CharacterMap.longestReplacement(
                        normalizer.path("precompiled_charsmap").asText());
                growth = Math.min(Integer.MAX_VALUE, growth * Math.max(1, longest));
            }
            if (type.equals("Replace")) {
                growth = Math.min(Integer.MAX_VALUE, growth * Math.max(1, replacement(normalizer)));
            }
        }
        if (growth > MAX_GROWTH) {
            throw RunException.input(
                    "Invalid %s: its normalizers may expand one character to %d (must be <= %d)",
                    Tokenizer.RULES_FILE, growth, MAX_GROWTH);
        }
    }

    private static List<JsonNode> normalizers(JsonNode normalizer) {
        List<JsonNode> all = new ArrayList<>(List.of(normalizer));
        normalizer.path("normalizers").forEach(part -> all.addAll(normalizers(part)));
        return all;
    }

    private static int replacement(JsonNode normalizer) {
        JsonNode pattern = normalizer.path("pattern");
        if (pattern.path("String").asText("-").isEmpty()
                || pattern.path("Regex").asText("-").isEmpty()) {
            throw RunException.input(
                    "Invalid %s: a normalizer replaces an empty pattern (must not be empty)", Tokenizer.RULES_FILE);
        }
        return normalizer.path("content").asText().length();
    }

    /** Returns the maximum bracket nesting depth. Literal brackets count too, unless escaped. */
    private static int depth(String pattern) {
        int open = 0;
        int max = 0;
        for (int i = 0; i < pattern.length(); i++) {
            switch (pattern.charAt(i)) {
                case '\\' -> i++;
                case '(', '[' -> max = Math.max(max, ++open);
                case ')', ']' -> open = Math.max(0, open - 1);
                default -> {}
            }
        }
        return max;
    }
}
