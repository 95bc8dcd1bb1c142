package org.waggle.common.recipe.yaml;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.ComponentRegistry;

/**
 * Writes a recipe as canonical YAML that round-trips through {@code RecipeReader}: keys in declaration order,
 * {@code type} first and maps sorted by name. Equal recipes give identical text, and so equal hashes.
 */
public final class RecipeWriter {
    /** The format of the runs that this release stores. Raise it when {@code migration.yaml} gets a change for it. */
    public static final int FORMAT = 1;

    /** The key under which a stored recipe states its format. */
    public static final String FORMAT_KEY = "format";

    /** The first line of a stored recipe. */
    public static final String FORMAT_LINE = FORMAT_KEY + ": " + FORMAT + "\n";

    private final RecipeSchema schema;

    /** Creates a writer for recipes that use the given components. */
    public RecipeWriter(ComponentRegistry registry) {
        this.schema = new RecipeSchema(registry);
    }

    /** Returns the recipe as a run stores it: its format, and every key. */
    public String write(Recipe recipe) {
        return FORMAT_LINE + YamlText.of(value(Recipe.class, recipe));
    }

    /** Converts a value of a declared type to the maps, lists and scalars that {@link YamlText} writes. */
    public Object value(Type type, Object value) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == List.class
                    ? list(arguments[0], (Collection<?>) value)
                    : map(arguments[1], (Map<?, ?>) value);
        }
        if (value instanceof ObjectNode json) {
            return FreeFormValues.write(json);
        }
        Class<?> declared = (Class<?>) type;
        if (declared.isInterface()) {
            return component(declared, value);
        }
        return declared.isRecord() ? keys(value) : scalar(value);
    }

    /**
     * Converts a collection's elements for YAML output. The list is always new, because a shared instance would be
     * written as a YAML alias.
     */
    private List<Object> list(Type of, Collection<?> values) {
        List<Object> list = new ArrayList<>();
        values.forEach(value -> list.add(value(of, value)));
        return list;
    }

    private Map<String, Object> map(Type of, Map<?, ?> values) {
        Map<String, Object> map = new TreeMap<>();
        values.forEach((name, value) -> map.put((String) name, value(of, value)));
        return map;
    }

    private Object component(Class<?> axis, Object component) {
        YamlNode.Scalar name = scalar(schema.name(axis, component.getClass()));
        Map<String, Object> keys = keys(component);
        if (keys.isEmpty()) {
            return name;
        }
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("type", name);
        map.putAll(keys);
        return map;
    }

    private Map<String, Object> keys(Object record) {
        Map<String, Object> values = Records.values((Record) record);
        values.replaceAll((key, value) ->
                value(RecipeSchema.key(record.getClass(), key).component().getGenericType(), value));
        return values;
    }

    private static YamlNode.Scalar scalar(Object value) {
        if (value instanceof String text) {
            return new YamlNode.Scalar(text, YamlText.needsQuotes(text), "");
        }
        if (value instanceof Double number) {
            return new YamlNode.Scalar(decimal(number), false, "");
        }
        return new YamlNode.Scalar(value instanceof Enum<?> word ? Names.of(word) : value.toString(), false, "");
    }

    /** Formats a number in the shortest conventional form that parses to the same double. */
    private static String decimal(double number) {
        if (number == 0) {
            return Double.compare(number, 0.0) == 0 ? "0" : "-0.0";
        }
        BigDecimal decimal = new BigDecimal(Double.toString(number)).stripTrailingZeros();
        String plain = decimal.toPlainString();
        boolean isShort = decimal.scale() <= 0 && plain.length() <= 10;
        return isShort ? plain : decimal.toString().toLowerCase(Locale.ROOT);
    }
}
