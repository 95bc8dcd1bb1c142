package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.FormerDefault;
import org.waggle.common.recipe.Later;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.warning.Log;

/**
 * Lets a recipe that was resolved with today's defaults resume a run that was resolved with earlier ones. Keys declare
 * their earlier values with {@link Later} or {@link FormerDefault}.
 */
public final class FormerDefaults {
    private final Log log;

    private FormerDefaults(Log log) {
        this.log = log;
    }

    /**
     * Returns {@code given} with former defaults restored. A key takes its stored value if {@code given} has the
     * current default and {@code stored} has the former default.
     *
     * @param storedYaml the text that {@code stored} was read from
     * @param log receives a line for each restored key
     */
    public static Recipe resuming(Recipe given, Recipe stored, String storedYaml, Log log) {
        YamlNode root = RecipeReader.parsed("the stored recipe", storedYaml);
        Recipe merged = (Recipe) new FormerDefaults(log).merge(given, stored, root, "");
        boolean predatesInheritance =
                given.validation().inheritLimits() && !merged.validation().inheritLimits();
        return predatesInheritance && areEqualExceptLimits(merged.evaluators(), stored.evaluators())
                ? Records.with(merged, "evaluators", stored.evaluators())
                : merged;
    }

    /** Returns whether two values differ only in keys that evaluators inherit from training. */
    private static boolean areEqualExceptLimits(Object given, Object stored) {
        if (given instanceof Record record && given.getClass() == stored.getClass()) {
            return RecipeSchema.keys(record.getClass()).stream()
                    .filter(key -> !List.of(CompletionLimits.MAX_TOKENS, CompletionLimits.STOP)
                            .contains(key.name()))
                    .allMatch(key -> areEqualExceptLimits(key.of(given), key.of(stored)));
        }
        if (given instanceof Map<?, ?> map && stored instanceof Map<?, ?> old) {
            return map.keySet().equals(old.keySet())
                    && map.entrySet().stream()
                            .allMatch(entry -> areEqualExceptLimits(
                                    entry.getValue(), Objects.requireNonNull(old.get(entry.getKey()))));
        }
        return given.equals(stored);
    }

    /** Returns whether every key of a record of scalars has either its current or its former default. */
    public static boolean areAllDefaults(Record settings) {
        return RecipeSchema.keys(settings.getClass()).stream()
                .allMatch(key -> has(settings, key, key.defaultValue()) || has(settings, key, key.formerDefault()));
    }

    private Object merge(Object given, Object stored, YamlNode written, String path) {
        if (given.equals(stored)) {
            return given;
        }
        if (given instanceof Map<?, ?> map && stored instanceof Map<?, ?> old) {
            Map<Object, Object> merged = new TreeMap<>(map);
            old.forEach((name, was) -> merged.computeIfPresent(
                    name, (any, value) -> mergeChild(value, was, written, path, name.toString())));
            return merged;
        }
        if (given instanceof List<?> list && stored instanceof List<?> old && list.size() == old.size()) {
            return IntStream.range(0, list.size())
                    .mapToObj(i -> mergeChild(list.get(i), old.get(i), written, path, "[" + i + "]"))
                    .toList();
        }
        if (given instanceof Record record && given.getClass() == stored.getClass()) {
            return Records.with(
                    record,
                    RecipeSchema.keys(record.getClass()).stream()
                            .map(key -> mergeKey(key, given, stored, written, path))
                            .toList());
        }
        return given;
    }

    private Object mergeKey(RecipeSchema.Key key, Object given, Object stored, YamlNode written, String path) {
        Optional<YamlNode> former = defaultWhenStored(key, written);
        if (has(stored, key, former) && has(given, key, key.defaultValue())) {
            log.note("the run keeps %s: %s, which was the default of an earlier release"
                    .formatted(RecordReader.below(path, key.name()), shown(former.orElseThrow())));
            return key.of(stored);
        }
        return mergeChild(key.of(given), key.of(stored), written, path, key.name());
    }

    private static String shown(YamlNode value) {
        return value instanceof YamlNode.Mapping mapping
                ? mapping.values().entrySet().stream()
                        .map(entry -> entry.getKey() + ": " + entry.getValue().shown())
                        .collect(Collectors.joining(", ", "{", "}"))
                : value.shown();
    }

    private Object mergeChild(Object given, Object stored, YamlNode parent, String path, String step) {
        String below = step.startsWith("[") ? path + step : RecordReader.below(path, step);
        // A section that the stored recipe lacks also lacks each of its keys.
        return merge(given, stored, YamlPath.child(parent, step).orElse(new YamlNode.Mapping(Map.of(), below)), below);
    }

    /**
     * Returns the key's former default if the stored YAML, {@code written}, may predate the current default; otherwise
     * empty.
     */
    private static Optional<YamlNode> defaultWhenStored(RecipeSchema.Key key, YamlNode written) {
        if (YamlPath.child(written, key.name()).isEmpty()) {
            return key.unwritten().isEmpty() ? key.valueIfMissing() : Optional.empty();
        }
        return key.formerDefault()
                .filter(any -> YamlPath.child(
                                written,
                                key.component()
                                        .getAnnotation(FormerDefault.class)
                                        .until())
                        .isEmpty());
    }

    private static boolean has(Object record, RecipeSchema.Key key, Optional<YamlNode> value) {
        RecordReader reader = new RecordReader(new RecipeSchema(new ComponentRegistry()));
        return value.map(node -> reader.read(key.component().getGenericType(), node, key.name()))
                .filter(key.of(record)::equals)
                .isPresent();
    }
}
