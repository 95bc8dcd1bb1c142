package org.waggle.common.architecture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.failure.Check;

/**
 * The text model of a multimodal checkpoint, configured by its {@code text_config}. Checkpoints and exports keep the
 * other tensors, such as a vision encoder's, unchanged.
 *
 * @param modelType the outer {@code model_type}
 * @param classes the outer transformers classes
 * @param text returns a {@link Network} with an LM head, whose weights' names start with {@code model.}
 * @param unsupported keys of {@code text_config} that are refused, because the outer classes treat them differently
 * @param prefix one of {@link #PREFIXES}, which replaces {@code model.} in the text model's weight names
 */
public record Multimodal(
        String modelType, List<String> classes, Architecture text, List<String> unsupported, String prefix)
        implements Architecture {

    /** The prefix of the text model's weight names in most families. */
    public static final String PREFIX = "model.language_model.";

    /** The prefix in Idefics3 and its descendants. */
    public static final String TEXT_MODEL_PREFIX = "model.text_model.";

    /** The prefixes by which the text model of a multimodal checkpoint is recognized. */
    public static final List<String> PREFIXES = List.of(PREFIX, TEXT_MODEL_PREFIX);

    private static final String TEXT_PREFIX = "model.";
    private static final String TEXT_CONFIG = "text_config";
    private static final String TIED = "tie_word_embeddings";

    public Multimodal {
        Check.that(PREFIXES.contains(prefix), "prefix", prefix, "must be one of " + PREFIXES);
        classes = List.copyOf(classes);
        unsupported = List.copyOf(unsupported);
    }

    /** Creates a family with the usual {@link #PREFIX}. */
    public Multimodal(String modelType, List<String> classes, Architecture text, List<String> unsupported) {
        this(modelType, classes, text, unsupported, PREFIX);
    }

    /** Returns the name that a weight has in the text model alone. Other models' names are returned unchanged. */
    public static String withoutNesting(String weight) {
        return PREFIXES.stream()
                .filter(weight::startsWith)
                .findFirst()
                .map(nesting -> TEXT_PREFIX + weight.substring(nesting.length()))
                .orElse(weight);
    }

    /**
     * Returns the object with the vocabulary size and special token ids: {@code text_config} if present, else the root
     * of {@code config.json}.
     */
    public static JsonNode textKeys(JsonNode config) {
        return config.path(TEXT_CONFIG).isObject() ? config.path(TEXT_CONFIG) : config;
    }

    @Override
    public Network read(ConfigNode config) {
        if (!(text.read(textConfig(config)) instanceof Network network
                && network.head() instanceof Head.LanguageModel head)) {
            throw new IllegalArgumentException(
                    "Invalid text model: %s (must be a Network with an LM head)".formatted(text.modelType()));
        }
        return new Network(
                network.script(),
                network.vocabulary(),
                network.hidden(),
                network.maxPositions(),
                network.outer().renamed(this::nested),
                network.layers().stream()
                        .map(layer -> layer.renamed(this::nested))
                        .toList(),
                new Head.LanguageModel(nested(head.module()), head.logitScale(), head.softCap()),
                Stream.concat(Stream.of(new Network.Alias(prefix, TEXT_PREFIX)), network.aliases().stream())
                        .toList(),
                network.images());
    }

    private ConfigNode textConfig(ConfigNode config) {
        if (!(config.child(TEXT_CONFIG).node() instanceof ObjectNode stored)) {
            throw config.invalid(TEXT_CONFIG, "an object");
        }
        ObjectNode keys = stored.deepCopy();
        // The LM head belongs to the outer model.
        if (config.has(TIED)) {
            keys.put(TIED, config.flag(TIED, false));
        }
        ConfigNode inner = new ConfigNode(keys, "%s of %s".formatted(TEXT_CONFIG, config.where()));
        inner.require("model_type", text.modelType());
        unsupported.forEach(key -> inner.require(key, "null"));
        return inner;
    }

    private String nested(String name) {
        return name.startsWith(TEXT_PREFIX) ? prefix + name.substring(TEXT_PREFIX.length()) : name;
    }
}
