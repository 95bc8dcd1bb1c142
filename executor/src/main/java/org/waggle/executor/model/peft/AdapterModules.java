package org.waggle.executor.model.peft;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.engine.AdapterLayout;

/**
 * What PEFT's configuration says about single modules, which are given by their full names. The engine has one rank and
 * scale, so it opens an adapter at its largest rank and its default scale.
 *
 * @param root the content of {@code adapter_config.json}
 * @param path that file, for messages
 */
public record AdapterModules(JsonNode root, String path) {
    static final String RANKS = "rank_pattern";
    static final String ALPHAS = "alpha_pattern";
    public static final String LAYERS = "layers_to_transform";

    /** Returns whether all modules have the default rank and alpha. */
    boolean isUniform() {
        return root.path(RANKS).isEmpty() && root.path(ALPHAS).isEmpty();
    }

    int largestRank() {
        return values(RANKS).mapToInt(JsonNode::intValue).reduce(defaultRank(), Math::max);
    }

    /** Returns the alpha that gives a plain LoRA of the largest rank the default scale. */
    double alpha() {
        return plainAlpha(root.path("lora_alpha"), defaultRank());
    }

    int rank(String module) {
        return find(RANKS, module).map(JsonNode::intValue).orElse(defaultRank());
    }

    /** Returns a module's scale divided by the default scale. */
    float relativeScale(String module) {
        return (float) (plainAlpha(find(ALPHAS, module).orElse(root.path("lora_alpha")), rank(module)) / alpha());
    }

    /** Returns whether the configuration leaves a module without an adapter. */
    public boolean omits(String module) {
        JsonNode targets = root.path("target_modules");
        boolean isSelective = targets.isTextual() ? !targets.asText().equals("all-linear") : !targets.isEmpty();
        return (isSelective && !selects("target_modules", module))
                || selects("exclude_modules", module)
                || !AdapterLayout.isIn(listedLayers(), module);
    }

    /** Returns the layers of the adapted modules if the configuration limits the adapter to some; else none. */
    List<Integer> layers(Set<String> adapted) {
        // PEFT adapts a module that is listed by its full name in any layer.
        return !listedLayers().isEmpty()
                        && adapted.stream().allMatch(module -> AdapterLayout.isIn(listedLayers(), module))
                ? adapted.stream()
                        .flatMap(module -> AdapterLayout.layer(module).stream())
                        .toList()
                : List.of();
    }

    private List<Integer> listedLayers() {
        return values(LAYERS).map(JsonNode::asInt).toList();
    }

    private int defaultRank() {
        return root.path("r").intValue();
    }

    private double plainAlpha(JsonNode alpha, int rank) {
        // Rank-stabilized LoRA (arXiv:2312.03732) divides by the root of the rank.
        double factor = root.path("use_rslora").asBoolean() ? Math.sqrt(rank) : 1;
        return alpha.doubleValue() * factor * ((double) largestRank() / rank);
    }

    private Optional<JsonNode> find(String key, String module) {
        return root.path(key).properties().stream()
                .filter(entry -> matches(key, "(.*\\.)?(" + entry.getKey() + ")", module))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    private boolean selects(String key, String module) {
        return root.path(key).isTextual()
                ? matches(key, root.path(key).textValue(), module)
                : values(key).anyMatch(name -> ("." + module).endsWith("." + name.asText()));
    }

    private boolean matches(String key, String regex, String module) {
        try {
            return module.matches(regex);
        } catch (PatternSyntaxException e) {
            throw RunException.input(
                    "Cannot read %s: %s has an invalid regular expression (%s)", path, key, e.getDescription());
        }
    }

    private Stream<JsonNode> values(String key) {
        JsonNode value = root.path(key);
        return value.isNumber() ? Stream.of(value) : Json.elements(value);
    }
}
