package org.waggle.common.recipe.resolve;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.storage.Json;

/**
 * Adjusts {@code max-tokens} of the samplers and evaluators of a completed recipe, including evaluators that were added
 * by default. Evaluators then inherit the {@link CompletionLimits} of training, where they have a default.
 *
 * @param recipe reads the recipe
 * @param requested the value of {@link Setting#MAX_TOKENS}; without it, a default is capped at half the context length
 */
record CompletionLengths(AutoValues recipe, Optional<YamlNode> requested) {
    private static final String KEY = CompletionLimits.MAX_TOKENS;
    private static final String INHERITED = "as in training";

    void adjust() {
        for (int i = 0; i < recipe.names("phases").size(); i++) {
            String model = recipe.at("phases[" + i + "].model").orElse("");
            int trained = recipe.at("models." + model + ".path")
                    .map(path -> recipe.context().checkpoint(path).trainedTokens())
                    .orElse(0);
            adjust("phases[" + i + "].sampler", trained);
        }
        CompletionLimits.of(recipe.recipe()).ifPresent(limits -> inherit("evaluators", limits));
        adjust("evaluators", 0);
    }

    private void inherit(String path, CompletionLimits limits) {
        if (recipe.node(path).orElse(null) instanceof YamlNode.Mapping mapping
                && !CompletionLimits.hasLabels(mapping)) {
            if (CompletionLimits.hasLimits(mapping)) {
                inherit(mapping, path, limits);
            }
            mapping.values().keySet().forEach(key -> inherit(path + "." + key, limits));
        }
    }

    private void inherit(YamlNode.Mapping settings, String path, CompletionLimits limits) {
        String length = String.valueOf(limits.maxTokens());
        if (requested.isEmpty() && isDefault(settings, KEY)) {
            String key = path + "." + KEY;
            settings.values().put(KEY, new YamlNode.Scalar(length, false, Term.AUTO_OF.of(key)));
            recipe.context().decided(key, length, INHERITED);
        }
        if (!limits.stop().isEmpty() && isDefault(settings, CompletionLimits.STOP)) {
            String key = path + "." + CompletionLimits.STOP;
            settings.values().put(CompletionLimits.STOP, limits.stopNode(Term.AUTO_OF.of(key)));
            recipe.context().decided(key, Json.tree(limits.stop()).toString(), INHERITED);
        }
    }

    private static boolean isDefault(YamlNode.Mapping settings, String key) {
        return YamlPath.child(settings, key).orElseThrow().place().equals(Term.DEFAULT_OF.of(key));
    }

    /** {@code trained} is the length that the model was trained to write, which a default must not cut off. */
    private void adjust(String path, int trained) {
        if (recipe.node(path).orElse(null) instanceof YamlNode.Mapping mapping) {
            int needed = CompletionLimits.hasLabels(mapping) ? 0 : trained;
            if (mapping.values().get(KEY) instanceof YamlNode.Scalar length && !SettingOverrides.isFromSet(length)) {
                int least = CompletionLimits.hasLimits(mapping) ? needed : 0;
                mapping.values().put(KEY, requested.orElseGet(() -> fitted(length, path + "." + KEY, least)));
            }
            mapping.values().keySet().forEach(key -> adjust(path + "." + key, needed));
        }
    }

    private YamlNode fitted(YamlNode.Scalar length, String path, int least) {
        if (!length.place().equals(Term.DEFAULT_OF.of(KEY))) {
            return length;
        }
        int usual = (Integer) ScalarReader.read(int.class, length, path);
        int cap = Math.max(1, defaultTokens().orElse(Integer.MAX_VALUE));
        int tokens = Math.min(cap, Math.max(usual, least));
        if (tokens == usual) {
            return length;
        }
        String rule =
                tokens < cap ? "as in the model's training" : "half the model's context length, or its usual steps";
        recipe.context().decided(path, String.valueOf(tokens), rule);
        return new YamlNode.Scalar(String.valueOf(tokens), false, Term.AUTO_OF.of(path));
    }

    /**
     * Returns the smallest cap on the default {@code max-tokens} among the recipe's models; empty if none has a cap.
     */
    private OptionalInt defaultTokens() {
        return recipe.names("models").stream()
                .flatMapToInt(name -> defaultTokens("models." + name))
                .min();
    }

    private IntStream defaultTokens(String model) {
        String positions = model + ".max-positions";
        return recipe
                .at(model + ".path")
                .map(path -> recipe.context().checkpoint(path).defaultTokens())
                .or(() ->
                        recipe.node(positions).map(node -> (Integer) ScalarReader.read(int.class, node, positions) / 2))
                .stream()
                .mapToInt(Integer::intValue);
    }
}
