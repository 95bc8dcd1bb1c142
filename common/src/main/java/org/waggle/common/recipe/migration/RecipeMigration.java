package org.waggle.common.recipe.migration;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlParser;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.storage.JarText;

/**
 * Brings a stored recipe to today's form, by the tables of {@code migration.yaml}. An absent key gets its old value, or
 * else its default. Components that the schema lacks stay as they are, and so does whatever is invalid.
 */
public final class RecipeMigration {
    private static final String TYPE = "type";
    private static final String FILE = "migration.yaml";
    private static final YamlNode TABLES =
            new YamlParser(FILE, line -> FILE + " line " + line).parse(JarText.of(RecipeMigration.class, FILE));
    private static final YamlNode OLD_VALUES =
            YamlPath.child(TABLES, "old-values").orElseThrow();
    private static final List<YamlNode> CHANGES =
            ((YamlNode.Items) YamlPath.child(TABLES, "changes").orElseThrow()).items();

    private final RecipeSchema schema;
    private final Consumer<String> notes;
    private final boolean fills;

    /** Creates a migration for readers, which leave it to the resume to say what has changed. */
    public RecipeMigration(RecipeSchema schema) {
        this(schema, note -> {});
    }

    /** Creates a migration that gives {@code notes} a sentence for each behavior that the run cannot keep. */
    public RecipeMigration(RecipeSchema schema, Consumer<String> notes) {
        this(schema, notes, true);
    }

    private RecipeMigration(RecipeSchema schema, Consumer<String> notes, boolean fills) {
        this.schema = schema;
        this.notes = notes;
        this.fills = fills;
    }

    /**
     * Removes the format and the retired keys from a user's recipe that began as a copy of a stored one. It gets no old
     * values, since what its user has added or deleted must have today's defaults.
     */
    public static void ofCopy(RecipeSchema schema, String source, YamlNode root) {
        if (YamlPath.child(root, RecipeWriter.FORMAT_KEY).isPresent()) {
            new RecipeMigration(schema, note -> {}, false).recipe(source, root);
        }
    }

    /**
     * Migrates the recipe of a training run or a job in place, and removes its format number.
     *
     * @throws RunException if a later release wrote it
     */
    public YamlNode recipe(String source, YamlNode root) {
        int format = 0;
        if (root instanceof YamlNode.Mapping keys && keys.values().containsKey(RecipeWriter.FORMAT_KEY)) {
            format = (Integer) ScalarReader.read(
                    int.class, keys.values().remove(RecipeWriter.FORMAT_KEY), RecipeWriter.FORMAT_KEY);
        }
        StoredFormat.requireKnown(source, format);
        return part(YamlPath.child(root, "job").isPresent() ? JobRecipe.class : Recipe.class, root, format);
    }

    /** As {@link #recipe}, from text to text in today's format. */
    public String text(String source, String yaml) {
        YamlNode root = new YamlParser(source, line -> source + " line " + line).parse(yaml);
        return RecipeWriter.FORMAT_LINE + YamlText.of(recipe(source, root));
    }

    /** Migrates a value of a declared type that was stored in a format, in place if possible. */
    public YamlNode part(Type type, YamlNode node, int format) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            Type element = arguments[arguments.length - 1];
            if (node instanceof YamlNode.Items list) {
                list.items().replaceAll(item -> part(element, item, format));
            } else if (node instanceof YamlNode.Mapping map) {
                map.values().replaceAll((name, value) -> part(element, value, format));
            }
            return node;
        }
        Class<?> declared = (Class<?>) type;
        if (declared.isRecord() && node instanceof YamlNode.Mapping keys) {
            String name = declared == Recipe.class ? "recipe" : Names.ofAxis(declared);
            change(name, keys, format);
            fill(name, declared, keys, format);
        }
        return declared.isInterface() && !(node instanceof YamlNode.Items) ? component(declared, node, format) : node;
    }

    /** As the writer does, this gives a component by its bare name only if it has no keys. */
    private YamlNode component(Class<?> axis, YamlNode node, int format) {
        YamlNode.Mapping keys = node instanceof YamlNode.Mapping mapping
                ? mapping
                : new YamlNode.Mapping(new LinkedHashMap<>(Map.of(TYPE, node)), node.place());
        change(Names.ofAxis(axis) + "." + YamlPath.text(keys, TYPE), keys, format);
        String type = YamlPath.text(keys, TYPE);
        schema.component(axis, type).ifPresent(record -> fill(Names.ofAxis(axis) + "." + type, record, keys, format));
        return keys.values().size() == 1 ? keys.values().getOrDefault(TYPE, keys) : keys;
    }

    private void fill(String name, Class<?> record, YamlNode.Mapping keys, int format) {
        for (RecipeSchema.Key key : RecipeSchema.keys(record)) {
            YamlPath.child(keys, key.name())
                    .or(() -> YamlPath.child(OLD_VALUES, name + "." + key.name())
                            .or(key::defaultValue)
                            .filter(any -> fills)
                            .map(value -> copyInto(keys, value)))
                    .map(value -> part(key.component().getGenericType(), value, format))
                    .ifPresent(value -> keys.values().put(key.name(), value));
        }
    }

    private void change(String name, YamlNode.Mapping keys, int format) {
        for (YamlNode row : CHANGES) {
            String before = YamlPath.text(row, "before");
            if (YamlPath.text(row, "in").equals(name)
                    && (before.isEmpty() || format < Integer.parseInt(before))
                    && entries(row, "if").entrySet().stream()
                            .allMatch(entry -> isAbsentOr(keys, entry.getKey(), entry.getValue()))) {
                apply(row, keys);
            }
        }
    }

    private void apply(YamlNode row, YamlNode.Mapping keys) {
        Optional<String> dropped = Optional.ofNullable(keys.values().remove(YamlPath.text(row, "drop")))
                .map(YamlNode::shown);
        entries(row, "set").forEach((key, value) -> keys.values().put(key, copyInto(keys, value)));
        String note = YamlPath.text(row, "note");
        if (!note.isEmpty()
                && dropped.filter(YamlPath.text(row, "today")::equals).isEmpty()) {
            notes.accept(note);
        }
    }

    /** Gives a copy the place of its section, so that messages name the stored file. */
    private static YamlNode copyInto(YamlNode section, YamlNode value) {
        return new YamlParser(FILE, line -> section.place()).parse(YamlText.of(value));
    }

    private static boolean isAbsentOr(YamlNode keys, String key, YamlNode value) {
        return YamlPath.child(keys, key).stream()
                .allMatch(stored -> YamlText.of(stored).equals(YamlText.of(value)));
    }

    private static Map<String, YamlNode> entries(YamlNode row, String field) {
        return YamlPath.child(row, field).orElse(null) instanceof YamlNode.Mapping map ? map.values() : Map.of();
    }
}
