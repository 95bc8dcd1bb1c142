package org.waggle.common.recipe.yaml;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.waggle.common.failure.Secrets;

/** Applies the rules of {@link Secrets} to recipes and arms files. */
public final class RecipeSecrets {
    /**
     * Maps whose keys are user-chosen names, which do not indicate a secret: a reward may be called {@code answer-key}.
     */
    private static final Set<String> USER_NAMED =
            Set.of("models", "rewards", "weights", "evaluators", "phases", "nodes", "columns");

    private static final Pattern REFERENCE = Pattern.compile("(?:Bearer |Basic )?\\$\\{\\w+}");

    private RecipeSecrets() {}

    /**
     * Returns YAML with its secrets masked; references such as {@code Bearer ${TOKEN}} are kept. Text that has secrets
     * is formatted anew, without comments and anchors.
     *
     * @param source name of the file, for messages
     * @throws org.waggle.common.failure.RunException if the text is not YAML
     */
    public static String redact(String source, String yamlText) {
        YamlNode original = parse(source, yamlText);
        YamlNode redacted = redact("", original);
        boolean isClean = redacted.equals(original) && Secrets.redact(yamlText).equals(yamlText);
        return isClean ? yamlText : YamlText.of(redacted);
    }

    /** Returns whether {@link #redact(String, String)} changes any value of the YAML. */
    public static boolean containsSecrets(String source, String yamlText) {
        YamlNode original = parse(source, yamlText);
        return !redact("", original).equals(original);
    }

    private static YamlNode parse(String source, String yamlText) {
        return new YamlParser(source, line -> source + " line " + line).parse(yamlText);
    }

    /** Returns whether the value at a path, such as {@code rewards.judge.headers.Authorization}, is a secret. */
    static boolean isSecret(String path) {
        String[] keys = path.replaceAll("\\[[0-9]+]", ".0").split("\\.", -1);
        return IntStream.range(0, keys.length)
                .anyMatch(i -> Secrets.isSecretName(keys[i]) && (i == 0 || !USER_NAMED.contains(keys[i - 1])));
    }

    private static YamlNode redact(String path, YamlNode node) {
        if (node instanceof YamlNode.Mapping mapping) {
            Map<String, YamlNode> values = new LinkedHashMap<>(mapping.values());
            values.replaceAll((key, value) -> redact(RecordReader.below(path, key), value));
            return new YamlNode.Mapping(values, node.place());
        }
        if (node instanceof YamlNode.Items list) {
            return new YamlNode.Items(
                    list.items().stream()
                            .map(item -> redact(path + "[0]", item))
                            .toList(),
                    node.place());
        }
        String text = ((YamlNode.Scalar) node).text();
        boolean isMasked =
                isSecret(path) && !text.isEmpty() && !REFERENCE.matcher(text).matches();
        String redacted = isMasked ? Secrets.MASK : Secrets.redact(text);
        return redacted.equals(text) ? node : new YamlNode.Scalar(redacted, true, node.place());
    }
}
