package org.waggle.common.recipe.yaml;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.CommandSecrets;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;

/** Applies the rules of {@link Secrets} to recipes and arms files. */
public final class RecipeSecrets {
    /**
     * Maps whose keys are user-chosen names, which do not indicate a secret: a reward may be called {@code answer-key}.
     */
    private static final Set<String> USER_NAMED =
            Set.of("models", "rewards", "weights", "evaluators", "phases", "nodes", "columns");

    private static final Pattern REFERENCE = Pattern.compile("(?:Bearer |Basic )?\\$\\{\\w+}");

    private static final Pattern COMMENT = Pattern.compile("#.*");
    private static final Pattern OVERRIDE = Pattern.compile("([\\w.\\[\\]-]+)=(.+)", Pattern.DOTALL);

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

    /**
     * Replaces a file that stores recipes or overrides. It is private if it holds a secret, be it in a comment.
     *
     * @param text YAML or JSON, whose texts may be recipes or overrides in turn
     */
    public static void store(Storage storage, Path file, String text) {
        storage.replace(
                file, text.getBytes(StandardCharsets.UTF_8), holdsSecret(text) ? Umask.PRIVATE : storage.umask(file));
    }

    /** Returns whether {@link #store} would keep a text private. */
    public static boolean holdsSecret(String text) {
        Matcher override = OVERRIDE.matcher(text);
        if (override.matches()) {
            String value = override.group(2);
            if (isCommand(override.group(1))) {
                return quotesSecret(text);
            }
            return isSecret(override.group(1)) ? !REFERENCE.matcher(value).matches() : holdsSecret(value);
        }
        try {
            YamlNode node = parse("", text);
            return !redact("", node).equals(node)
                    || COMMENT.matcher(text).results().map(MatchResult::group).anyMatch(RecipeSecrets::quotesSecret)
                    || texts(node)
                            .filter(inner -> inner.length() < text.length())
                            .anyMatch(RecipeSecrets::holdsSecret);
        } catch (RunException e) {
            return quotesSecret(text);
        }
    }

    private static boolean quotesSecret(String text) {
        return !Secrets.redact(text).equals(text);
    }

    private static Stream<String> texts(YamlNode node) {
        if (node instanceof YamlNode.Mapping mapping) {
            return mapping.values().values().stream().flatMap(RecipeSecrets::texts);
        }
        return node instanceof YamlNode.Items list
                ? list.items().stream().flatMap(RecipeSecrets::texts)
                : Stream.of(((YamlNode.Scalar) node).text()).filter(text -> text.contains(":") || text.contains("="));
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

    private static boolean isCommand(String path) {
        return RecordReader.lastKey(path).equals("command");
    }

    /** Returns the value at a path with its secrets masked. */
    static YamlNode redact(String path, YamlNode node) {
        if (node instanceof YamlNode.Mapping mapping) {
            Map<String, YamlNode> values = new LinkedHashMap<>(mapping.values());
            values.replaceAll((key, value) -> redact(RecordReader.below(path, key), value));
            return new YamlNode.Mapping(values, node.place());
        }
        if (node instanceof YamlNode.Items list) {
            List<YamlNode> items = isCommand(path) ? redactArguments(list.items()) : list.items();
            return new YamlNode.Items(
                    items.stream().map(item -> redact(path + "[0]", item)).toList(), node.place());
        }
        String text = ((YamlNode.Scalar) node).text();
        boolean isMasked =
                isSecret(path) && !text.isEmpty() && !REFERENCE.matcher(text).matches();
        String redacted = isMasked ? Secrets.MASK : Secrets.redact(text);
        return redacted.equals(text) ? node : new YamlNode.Scalar(redacted, true, node.place());
    }

    private static List<YamlNode> redactArguments(List<YamlNode> command) {
        List<String> words = command.stream().map(YamlText::shown).toList();
        List<String> redacted = CommandSecrets.redact(words);
        return IntStream.range(0, words.size())
                .mapToObj(i -> redacted.get(i).equals(words.get(i))
                        ? command.get(i)
                        : new YamlNode.Scalar(
                                redacted.get(i), true, command.get(i).place()))
                .toList();
    }
}
