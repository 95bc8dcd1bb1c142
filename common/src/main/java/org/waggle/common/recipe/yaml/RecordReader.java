package org.waggle.common.recipe.yaml;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Records;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.recipe.AutoMap;
import org.waggle.common.recipe.Names;

/**
 * Converts YAML nodes to records, rejecting missing keys that have no default, unknown keys and values of the wrong
 * type. A constructor's validation error is reported with the key's line.
 */
public final class RecordReader {
    private static final String TYPE = "type";

    private final RecipeSchema schema;
    private final UnaryOperator<Object> rewrite;

    public RecordReader(RecipeSchema schema) {
        this(schema, UnaryOperator.identity());
    }

    /** A reader that replaces each record, innermost first, by the result of a function. */
    public RecordReader(RecipeSchema schema, UnaryOperator<Object> rewrite) {
        this.schema = schema;
        this.rewrite = rewrite;
    }

    /** Converts a node to the given type. The path is for messages, and empty at the root. */
    public Object read(Type type, YamlNode node, String path) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == List.class ? list(arguments[0], node, path) : map(arguments[1], node, path);
        }
        Class<?> wanted = (Class<?>) type;
        if (wanted == ObjectNode.class) {
            return FreeFormValues.read(mapping(node, path, "must be a map"), path);
        }
        if (wanted.isRecord()) {
            return record(wanted, mapping(node, path, "must be a map of " + keyNames(wanted)), path);
        }
        return wanted.isInterface() ? component(wanted, node, path) : ScalarReader.read(wanted, node, path);
    }

    private List<Object> list(Type of, YamlNode node, String path) {
        if (!(node instanceof YamlNode.Items items)) {
            throw invalid(node, path, "must be a list");
        }
        List<Object> list = new ArrayList<>();
        for (YamlNode item : items.items()) {
            list.add(present(of, item, "%s[%d]".formatted(path, list.size())));
        }
        return List.copyOf(list);
    }

    private SortedMap<String, Object> map(Type of, YamlNode node, String path) {
        YamlNode.Mapping entries = mapping(node, path, "must be a map of names");
        SortedMap<String, Object> map =
                node.origin() == YamlNode.Origin.AUTO ? new AutoMap<>(entries.chosenKeys()) : new TreeMap<>();
        entries.values().forEach((name, value) -> {
            String below = below(path, name);
            requireName(name, value, below);
            map.put(name, present(of, value, below));
        });
        return map;
    }

    /** Validates the characters of a user-chosen name that is a map key. */
    public static void requireName(String name, YamlNode value, String path) {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]*")) {
            throw failure("Invalid name: %s (must be letters, digits, '_', '-')".formatted(name), value, path);
        }
    }

    /** As {@link #read}, but refuses an empty value. */
    public Object present(Type type, YamlNode node, String path) {
        if (node.missing()) {
            throw missing(path, node, "must not be empty");
        }
        return read(type, node, path);
    }

    /** Reads a component from {@code {type: name, …}}, or from its bare name if it sets no keys. */
    private Object component(Class<?> axis, YamlNode node, String path) {
        YamlNode.Mapping mapping = node instanceof YamlNode.Scalar name
                ? new YamlNode.Mapping(Map.of(TYPE, name), name.place())
                : mapping(node, path, "must be a map with type and the keys of that type");
        SortedMap<String, Class<?>> known = schema.components(axis);
        YamlNode type = mapping.values().get(TYPE);
        if (type == null || type.missing()) {
            throw missing(below(path, TYPE), mapping, "known: " + String.join(", ", known.keySet()));
        }
        String name = (String) ScalarReader.read(String.class, type, below(path, TYPE));
        Class<?> component = known.get(name);
        if (component == null) {
            boolean isBare = node instanceof YamlNode.Scalar;
            String choice = Names.choice(name, schema.names(axis));
            String what = "Unknown %s type: %s (%s%s)"
                    .formatted(Names.ofAxis(axis), name, choice, isBare ? schema.orPath(axis, name) : "");
            throw failure(what, type, isBare ? path : below(path, TYPE));
        }
        Map<String, YamlNode> keys = new LinkedHashMap<>(mapping.values());
        keys.remove(TYPE);
        return record(component, new YamlNode.Mapping(keys, mapping.place()), path);
    }

    /** Refuses keys that a record doesn't have. */
    public static void requireKnown(Class<?> record, YamlNode.Mapping mapping, String path) {
        List<String> names =
                RecipeSchema.keys(record).stream().map(RecipeSchema.Key::name).toList();
        mapping.values().forEach((name, value) -> {
            if (!names.contains(name)) {
                String choice = names.isEmpty() ? "this type has no keys" : Names.choice(name, names);
                throw failure("Unknown key: %s (%s)".formatted(name, choice), value, below(path, name));
            }
        });
    }

    private Object record(Class<?> record, YamlNode.Mapping mapping, String path) {
        requireKnown(record, mapping, path);
        List<Object> values = new ArrayList<>();
        for (RecipeSchema.Key key : RecipeSchema.keys(record)) {
            YamlNode explicit = key.in(mapping);
            YamlNode value = explicit == null ? key.defaultValue().orElse(null) : explicit;
            String below = below(path, key.name());
            if (value == null || value.missing()) {
                throw missing(below, value == null ? mapping : value, key.doc());
            }
            values.add(read(key.component().getGenericType(), value, below));
        }
        return rewrite.apply(construct(record, values, mapping, path));
    }

    private static Object construct(Class<?> record, List<Object> values, YamlNode.Mapping mapping, String path) {
        try {
            return Records.construct(record, values);
        } catch (InvocationTargetException e) {
            throw refused(record, e.getTargetException(), mapping, path);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot construct " + record.getName(), e);
        }
    }

    private static RunException refused(Class<?> record, Throwable cause, YamlNode.Mapping mapping, String path) {
        String message = cause.getMessage();
        if (!(cause instanceof IllegalArgumentException) || message == null) {
            String what = "Cannot construct %s: %s".formatted(record.getName(), OneLine.of(cause));
            return new RunException(FailureKind.INPUT, at(what, mapping, path), cause);
        }
        String key = cause instanceof InvalidValueException invalid ? invalid.key() : "";
        YamlNode value = YamlPath.nearest(mapping, key);
        return new RunException(
                FailureKind.INPUT, at(message, value, value.equals(mapping) ? path : below(path, key)), cause);
    }

    private static YamlNode.Mapping mapping(YamlNode node, String path, String rule) {
        if (node instanceof YamlNode.Mapping mapping) {
            return mapping;
        }
        throw invalid(node, path, rule);
    }

    private static String keyNames(Class<?> record) {
        return String.join(", ", Records.components(record).keySet());
    }

    /** Appends a key to a dotted path. */
    public static String below(String path, String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    /** The key at the end of a path. */
    public static String lastKey(String path) {
        return path.isEmpty() ? "recipe" : path.substring(path.lastIndexOf('.') + 1);
    }

    /** Builds the error {@code Invalid key: value (rule), location (path)}. */
    public static RunException invalid(YamlNode node, String path, String rule) {
        String shown = node instanceof YamlNode.Scalar && RecipeSecrets.isSecret(path) ? Secrets.MASK : node.shown();
        return failure("Invalid %s: %s (%s)".formatted(lastKey(path), shown, rule), node, path);
    }

    /** Builds the error {@code Missing value: path, location (meaning)}. */
    public static RunException missing(String path, YamlNode near, String meaning) {
        String what = "Missing value: %s, %s".formatted(path, near.place());
        return new RunException(FailureKind.INPUT, meaning.isEmpty() ? what : "%s (%s)".formatted(what, meaning));
    }

    /** Returns an input error with the node's source location and key path appended. */
    public static RunException failure(String what, YamlNode node, String path) {
        return new RunException(FailureKind.INPUT, at(what, node, path));
    }

    private static String at(String what, YamlNode node, String path) {
        return path.isEmpty() ? what + ", " + node.place() : "%s, %s (%s)".formatted(what, node.place(), path);
    }
}
