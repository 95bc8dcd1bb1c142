package org.waggle.common.architecture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * The text model of a multimodal checkpoint, configured by its {@code text_config}. Checkpoints and exports keep the
 * other tensors, such as a vision encoder's, unchanged.
 *
 * @param modelType the outer {@code model_type}
 * @param classes the outer transformers classes
 * @param text returns a {@link Network} with an LM head, whose weights' names start with {@code model.}
 * @param unsupported keys of {@code text_config} that are refused, because the outer classes treat them differently
 */
public record Multimodal(String modelType, List<String> classes, Architecture text, List<String> unsupported)
        implements Architecture {

    /** The prefix of the text model's weight names, which replaces {@code model.}. */
    public static final String PREFIX = "model.language_model.";

    private static final String TEXT_PREFIX = "model.";
    private static final String TEXT_CONFIG = "text_config";
    private static final String TIED = "tie_word_embeddings";

    /** Copies the lists. */
    public Multimodal {
        classes = List.copyOf(classes);
        unsupported = List.copyOf(unsupported);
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
                network.outer().renamed(Multimodal::nested),
                network.layers().stream()
                        .map(layer -> layer.renamed(Multimodal::nested))
                        .toList(),
                new Head.LanguageModel(nested(head.module()), head.logitScale(), head.softCap()),
                Stream.concat(Stream.of(new Network.Alias(PREFIX, TEXT_PREFIX)), network.aliases().stream())
                        .toList());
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

    private static String nested(String name) {
        return name.startsWith(TEXT_PREFIX) ? PREFIX + name.substring(TEXT_PREFIX.length()) : name;
    }
}
