package org.waggle.executor.engine;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** The families of decoders that the engine computes, and in what their configurations differ. */
enum Architecture {
    /** Biases where the configuration says so. */
    LLAMA("llama", "Llama") {
        @Override
        Set<OptionalParameter> optional(ConfigNode config) {
            Set<OptionalParameter> optional = attentionBiases(config);
            if (config.flag("mlp_bias", false)) {
                optional.add(OptionalParameter.GATE_UP_BIAS);
                optional.add(OptionalParameter.DOWN_BIAS);
            }
            return optional;
        }
    },
    /** Queries, keys and values with biases, always. */
    QWEN2("qwen2", "Qwen2") {
        @Override
        Set<OptionalParameter> optional(ConfigNode config) {
            return EnumSet.of(OptionalParameter.QUERY_KEY_VALUE_BIAS);
        }
    },
    /** Queries and keys normalised head by head; heads as wide as the configuration says. */
    QWEN3("qwen3", "Qwen3") {
        private static final int HEAD_SIZE = 128;

        @Override
        Set<OptionalParameter> optional(ConfigNode config) {
            Set<OptionalParameter> optional = attentionBiases(config);
            optional.add(OptionalParameter.QUERY_NORM);
            optional.add(OptionalParameter.KEY_NORM);
            return optional;
        }

        @Override
        int headSize(int hidden, int heads) {
            return HEAD_SIZE;
        }
    };

    private final String modelType;
    private final String className;

    Architecture(String modelType, String className) {
        this.modelType = modelType;
        this.className = className;
    }

    /** The optional parameters of a model. */
    abstract Set<OptionalParameter> optional(ConfigNode config);

    /** Width of a head where the configuration doesn't say. */
    int headSize(int hidden, int heads) {
        return hidden / Math.max(heads, 1);
    }

    /** What the classes of a family are called that continue texts, and those that judge them. */
    private static final String SPEAKER = "ForCausalLM";

    private static final String JUDGE = "ForSequenceClassification";

    /** Whether a configuration is that of a judge. */
    static boolean judges(ConfigNode config) {
        return config.texts("architectures").stream().anyMatch(name -> name.endsWith(JUDGE));
    }

    /** Returns the name of the family's sequence classification class. */
    String classifier() {
        return className + JUDGE;
    }

    /**
     * The family that {@code model_type} names; anything else is refused, and so is another head than a language
     * model's or a classifier's.
     */
    static Architecture of(ConfigNode config) {
        String type = config.text("model_type", "missing");
        Architecture found = Arrays.stream(values())
                .filter(architecture -> architecture.modelType.equals(type))
                .findFirst()
                .orElseThrow(() -> config.unsupported("model_type", type, modelTypes()));
        for (String name : config.texts("architectures")) {
            if (!name.equals(found.className + SPEAKER) && !name.equals(found.className + JUDGE)) {
                throw config.unsupported("architecture", name, found.className + SPEAKER);
            }
        }
        return found;
    }

    private static String modelTypes() {
        return Arrays.stream(values())
                .map(architecture -> architecture.modelType)
                .collect(Collectors.joining(", "));
    }

    private static Set<OptionalParameter> attentionBiases(ConfigNode config) {
        Set<OptionalParameter> optional = EnumSet.noneOf(OptionalParameter.class);
        if (config.flag("attention_bias", false)) {
            optional.add(OptionalParameter.QUERY_KEY_VALUE_BIAS);
            optional.add(OptionalParameter.OUTPUT_BIAS);
        }
        return optional;
    }
}
