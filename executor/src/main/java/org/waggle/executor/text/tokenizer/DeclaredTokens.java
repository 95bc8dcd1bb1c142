package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.failure.RunException;

/**
 * Special and added tokens declared outside {@code tokenizer.json}, read as in transformers 5. They come from
 * {@code tokenizer_config.json}. If that has no {@code added_tokens_decoder}, the legacy
 * {@code special_tokens_map.json} overrides it, and {@code added_tokens.json} supplies more tokens.
 *
 * @param named special tokens by name, such as {@code eos_token}
 * @param settled tokens whose settings override those in {@code tokenizer.json}
 * @param further tokens to add unless that file has them, by text: all special tokens and legacy added tokens
 * @param isLiteral whether added tokens are always matched before normalization. Otherwise old conversions of Llama's
 *     tokenizer would miss an EOS token directly after a word
 */
public record DeclaredTokens(
        Map<String, String> named, List<ObjectNode> settled, Map<String, ObjectNode> further, boolean isLiteral) {
    /** Name of the legacy file of special tokens. */
    public static final String MAP_FILE = "special_tokens_map.json";

    /** Name of the legacy file of added tokens. */
    static final String ADDED_FILE = "added_tokens.json";

    private static final String DECODER = "added_tokens_decoder";
    private static final String CONTENT = "content";
    private static final String SPECIAL = "special";
    private static final String NORMALIZED = "normalized";
    /** The standard special token names, in the order their tokens are added. */
    private static final List<String> STANDARD =
            List.of("bos_token", "eos_token", "unk_token", "sep_token", "pad_token", "cls_token", "mask_token");

    private static final List<String> EXTRA_KEYS = List.of("extra_special_tokens", "additional_special_tokens");

    /** Reads the declarations from a model's file contents, keyed by file name. */
    public static DeclaredTokens of(Map<String, String> files) {
        ObjectNode config = UntrustedJson.object(files, Tokenizer.CONFIG_FILE);
        boolean isOld = !config.path(DECODER).isObject();
        if (isOld) {
            config.setAll(UntrustedJson.object(files, MAP_FILE));
        }
        ObjectNode ids = isOld ? UntrustedJson.object(files, ADDED_FILE) : JsonNodeFactory.instance.objectNode();
        return new DeclaredTokens(
                named(config),
                settled(config.path(DECODER)),
                further(ids, special(config)),
                BoundaryTokens.isLlama(config));
    }

    /** Returns the text of a token declared as a string or as an object with settings. */
    static Optional<String> content(JsonNode token) {
        JsonNode content = token.isObject() ? token.path(CONTENT) : token;
        return Optional.ofNullable(content.textValue());
    }

    /**
     * Returns the tokens that {@code tokenizer.json} lacks or configures differently, in the order to add them.
     *
     * @param known the {@code added_tokens} of that file
     */
    List<ObjectNode> missingFrom(JsonNode known) {
        Map<String, ObjectNode> settings = new HashMap<>();
        known.forEach(token -> content(token).ifPresent(text -> settings.put(text, settings(token, false))));
        List<ObjectNode> missing = new ArrayList<>();
        if (isLiteral) {
            List.copyOf(settings.values()).forEach(token -> add(token, settings, missing));
        }
        settled.forEach(token -> add(token, settings, missing));
        further.forEach((text, token) -> add(settings.getOrDefault(text, token), settings, missing));
        return missing;
    }

    private void add(ObjectNode token, Map<String, ObjectNode> known, List<ObjectNode> missing) {
        String text = token.path(CONTENT).asText();
        ObjectNode wanted = token.deepCopy();
        if (further.containsKey(text) && further.get(text).path(SPECIAL).asBoolean()) {
            wanted.put(SPECIAL, true);
        }
        if (isLiteral) {
            wanted.put(NORMALIZED, false);
        }
        if (!text.isEmpty() && !wanted.equals(known.put(text, wanted))) {
            missing.add(wanted);
        }
    }

    private static Map<String, String> named(ObjectNode config) {
        Map<String, String> named = new LinkedHashMap<>();
        config.properties().forEach(field -> {
            if (field.getKey().endsWith("_token")) {
                content(field.getValue()).ifPresent(text -> named.put(field.getKey(), text));
            }
        });
        config.path(EXTRA_KEYS.get(0))
                .properties()
                .forEach(field -> content(field.getValue()).ifPresent(text -> named.put(field.getKey(), text)));
        return named;
    }

    private static Map<String, ObjectNode> special(ObjectNode config) {
        List<JsonNode> tokens = new ArrayList<>();
        STANDARD.forEach(name -> tokens.add(config.path(name)));
        config.properties().forEach(field -> {
            if (field.getKey().endsWith("_token")) {
                tokens.add(field.getValue());
            }
        });
        EXTRA_KEYS.forEach(key -> config.path(key).forEach(tokens::add));
        Map<String, ObjectNode> special = new LinkedHashMap<>();
        tokens.forEach(token -> content(token)
                .ifPresent(
                        text -> special.putIfAbsent(text, settings(token, true).put(SPECIAL, true))));
        return special;
    }

    /** Returns the tokens sorted by id, because ids are assigned in the order tokens are added. */
    private static List<ObjectNode> settled(JsonNode decoder) {
        Map<Integer, ObjectNode> byId = new TreeMap<>();
        decoder.properties().forEach(token -> byId.put(id(token.getKey()), settings(token.getValue(), false)));
        return List.copyOf(byId.values());
    }

    /** Returns the legacy added tokens sorted by id, followed by the remaining special tokens. */
    private static Map<String, ObjectNode> further(ObjectNode ids, Map<String, ObjectNode> special) {
        Map<String, ObjectNode> further = new LinkedHashMap<>();
        ids.properties().stream()
                .sorted(Comparator.comparingInt(token -> token.getValue().asInt()))
                .map(Map.Entry::getKey)
                .forEach(text -> further.put(
                        text, settings(JsonNodeFactory.instance.textNode(text), special.containsKey(text))));
        special.forEach(further::putIfAbsent);
        return further;
    }

    private static int id(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw RunException.input("Invalid %s of %s: %s (must be ids)", DECODER, Tokenizer.CONFIG_FILE, text);
        }
    }

    /** Returns a token's entry in {@code tokenizer.json} format, without the id. */
    private static ObjectNode settings(JsonNode token, boolean isSpecial) {
        boolean special = token.path(SPECIAL).asBoolean(isSpecial);
        return JsonNodeFactory.instance
                .objectNode()
                .put(CONTENT, content(token).orElse(""))
                .put("single_word", token.path("single_word").asBoolean())
                .put("lstrip", token.path("lstrip").asBoolean())
                .put("rstrip", token.path("rstrip").asBoolean())
                .put(NORMALIZED, token.path(NORMALIZED).asBoolean(!special))
                .put(SPECIAL, special);
    }
}
