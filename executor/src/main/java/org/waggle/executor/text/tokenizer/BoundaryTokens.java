package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The BOS and EOS tokens that the tokenizer config adds to a standalone text, overriding {@code tokenizer.json}.
 * Llama's tokenizer classes, which many other models also use, follow {@code add_bos_token} and {@code add_eos_token}.
 *
 * @param before ids before the text
 * @param after ids after the text
 */
record BoundaryTokens(int[] before, int[] after) {
    private static final Set<String> CLASSES = Set.of("LlamaTokenizer", "LlamaTokenizerFast");
    private static final String ADD_BOS = "add_bos_token";
    private static final String ADD_EOS = "add_eos_token";

    /**
     * Reads which BOS and EOS tokens a tokenizer config adds; empty if the config leaves that to
     * {@code tokenizer.json}.
     *
     * @param config content of {@code tokenizer_config.json}
     * @param ids ids of special tokens by name
     */
    static Optional<BoundaryTokens> of(JsonNode config, Function<String, OptionalInt> ids) {
        if (!isLlama(config)
                || !(config.path(ADD_BOS).isBoolean() || config.path(ADD_EOS).isBoolean())) {
            return Optional.empty();
        }
        return Optional.of(new BoundaryTokens(
                config.path(ADD_BOS).asBoolean(true) ? one(ids.apply("bos_token")) : new int[0],
                config.path(ADD_EOS).asBoolean(false) ? one(ids.apply("eos_token")) : new int[0]));
    }

    /** Whether a configuration names one of Llama's tokenizer classes. */
    static boolean isLlama(JsonNode config) {
        return CLASSES.contains(config.path("tokenizer_class").asText());
    }

    /** Returns the ids with the surrounding tokens added. */
    int[] around(int[] text) {
        return IntStream.concat(IntStream.concat(IntStream.of(before), IntStream.of(text)), IntStream.of(after))
                .toArray();
    }

    private static int[] one(OptionalInt id) {
        return id.stream().toArray();
    }
}
