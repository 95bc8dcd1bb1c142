package org.waggle.common.recipe.yaml;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** Reads and writes recipe YAML. Unquoted scalars have no implicit type, because the target record defines it. */
public final class YamlText {
    private static final Resolver STANDARD = new Resolver();

    private YamlText() {}

    /** Formats maps, lists and {@link YamlNode.Scalar}s in block style. */
    public static String of(Object value) {
        return yaml().dump(value);
    }

    /** Formats a parsed tree in block style, keeping its key order. */
    public static String of(YamlNode node) {
        return of(values(node, LinkedHashMap::new));
    }

    /** Formats a parsed tree on one line, in flow style. */
    public static String inline(YamlNode node) {
        return yaml().dumpAs(values(node, LinkedHashMap::new), null, FlowStyle.FLOW)
                .strip();
    }

    /** Formats a tree with sorted keys, so that key order does not affect the result. */
    public static String sorted(YamlNode node) {
        return of(values(node, TreeMap::new));
    }

    /** Returns a value on one line and without quotes, for people to read. */
    public static String shown(YamlNode value) {
        if (value instanceof YamlNode.Mapping mapping) {
            return mapping.values().entrySet().stream()
                    .map(entry -> entry.getKey() + ": " + shown(entry.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (value instanceof YamlNode.Items list) {
            return list.items().stream().map(YamlText::shown).collect(Collectors.joining(", ", "[", "]"));
        }
        return value instanceof YamlNode.Scalar scalar ? scalar.text() : value.shown();
    }

    private static Object values(YamlNode node, Supplier<Map<String, Object>> maps) {
        if (node instanceof YamlNode.Mapping mapping) {
            Map<String, Object> values = maps.get();
            mapping.values().forEach((key, value) -> values.put(key, values(value, maps)));
            return values;
        }
        return node instanceof YamlNode.Items list
                ? list.items().stream().map(item -> values(item, maps)).toList()
                : node;
    }

    /** Returns whether the text needs quotes for Waggle and other YAML parsers to read it as a string. */
    static boolean needsQuotes(String text) {
        return ScalarReader.needsQuotes(text)
                || !STANDARD.resolve(NodeId.scalar, text, true).equals(Tag.STR);
    }

    /** Returns a new parser and emitter, which is not thread-safe. */
    static Yaml yaml() {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(FlowStyle.BLOCK);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        options.setSplitLines(false);
        LoaderOptions loading = new LoaderOptions();
        loading.setMaxAliasesForCollections(YamlParser.MAX_COPIES);
        return new Yaml(new SafeConstructor(loading), new Scalars(options), options, loading, new EverythingIsText());
    }

    private static final class EverythingIsText extends Resolver {
        @Override
        protected void addImplicitResolvers() {}
    }

    private static final class Scalars extends Representer {
        Scalars(DumperOptions options) {
            super(options);
            representers.put(YamlNode.Scalar.class, value -> {
                YamlNode.Scalar scalar = (YamlNode.Scalar) value;
                ScalarStyle style = scalar.quoted() ? ScalarStyle.DOUBLE_QUOTED : ScalarStyle.PLAIN;
                return representScalar(Tag.STR, scalar.text(), style);
            });
        }
    }
}
