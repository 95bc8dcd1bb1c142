package org.waggle.common.recipe.resolve;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import org.waggle.common.data.Choice;
import org.waggle.common.recipe.ComponentAlias;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.TrainingMethod;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlParser;

/**
 * Fills defaults into a recipe's YAML tree before strict parsing, and expands component names, methods and shorthands.
 * Keys without a default stay absent, for the reader to report.
 */
final class DefaultKeys {
    private static final String TYPE = "type";

    private final RecipeSchema schema;
    private final PriorityQueue<Undecided> undecided =
            new PriorityQueue<>(Comparator.comparing(Undecided::choice).thenComparing(Undecided::path));

    DefaultKeys(RecipeSchema schema) {
        this.schema = schema;
    }

    /**
     * An {@code auto} key that is still to be resolved.
     *
     * @param type type of its value
     * @param record the map that receives the value
     */
    record Undecided(Choice choice, Type type, YamlNode.Mapping record, String key, String path) {}

    /**
     * Returns the unresolved {@code auto} keys, in the declaration order of their {@code Choice} rules. Resolving one
     * may add more.
     */
    Queue<Undecided> undecided() {
        return undecided;
    }

    /**
     * Fills the defaults of a type into a YAML node, in place if possible.
     *
     * @throws org.waggle.common.failure.RunException if the node has the wrong structure; this is checked here because
     *     {@link AutoValues} uses the tree before it is parsed into records
     */
    YamlNode filled(Type type, YamlNode node, String path) {
        if (type instanceof ParameterizedType generic) {
            return collection(generic, node, path);
        }
        Class<?> wanted = (Class<?>) type;
        if (wanted.isInterface()) {
            return component(wanted, node, path);
        }
        if (wanted.isRecord() && node instanceof YamlNode.Mapping record) {
            keys(wanted, record, path);
            return node;
        }
        return validated(type, node, path);
    }

    /** Returns a node that needs no defaults, after checking that it parses as the given type. */
    private YamlNode validated(Type type, YamlNode node, String path) {
        new RecordReader(schema).present(type, node, path);
        return node;
    }

    private YamlNode collection(ParameterizedType type, YamlNode node, String path) {
        Type[] arguments = type.getActualTypeArguments();
        boolean isList = type.getRawType() == List.class;
        if (isList && node instanceof YamlNode.Items list) {
            for (int i = 0; i < list.items().size(); i++) {
                list.items().set(i, filled(arguments[0], list.items().get(i), "%s[%d]".formatted(path, i)));
            }
            return node;
        }
        if (!isList && node instanceof YamlNode.Mapping map) {
            map.values()
                    .forEach((name, value) -> RecordReader.requireName(name, value, RecordReader.below(path, name)));
            map.values().replaceAll((name, value) -> filled(arguments[1], value, RecordReader.below(path, name)));
            return node;
        }
        return validated(type, node, path);
    }

    private void keys(Class<?> record, YamlNode.Mapping mapping, String path) {
        for (RecipeSchema.Key key : RecipeSchema.keys(record)) {
            YamlNode explicit = key.in(mapping);
            Type type = key.component().getGenericType();
            String location = RecordReader.below(path, key.name());
            if (explicit != null && explicit.missing()) {
                throw RecordReader.missing(location, explicit, key.doc());
            }
            if (key.choice().isPresent()
                    && (explicit == null
                            ? key.isAutoIfOmitted()
                            : isAuto(key.choice().get(), explicit, mapping))) {
                undecided.add(new Undecided(key.choice().get(), type, mapping, key.name(), location));
                continue;
            }
            YamlNode value = explicit == null
                    ? key.defaultValue().orElse(null)
                    : key.defaultValue().map(rest -> over(type, explicit, rest)).orElse(explicit);
            if (value != null) {
                YamlNode filled = filled(type, value, location);
                boolean isColumns = key.choice().equals(Optional.of(Choice.COLUMNS));
                mapping.values().put(key.name(), isColumns ? LabelChoices.withLabel(filled, mapping) : filled);
            }
        }
    }

    private static boolean isAuto(Choice choice, YamlNode explicit, YamlNode record) {
        if (choice == Choice.COLUMNS && explicit instanceof YamlNode.Mapping) {
            return LabelChoices.leavesColumnsOpen(record);
        }
        return explicit instanceof YamlNode.Scalar word
                && (word.text().equals("auto")
                        || TrainingChoices.argument(choice, word).isPresent());
    }

    /** Expands a component's shorthand, method or alias, and fills in its defaults. */
    private YamlNode component(Class<?> axis, YamlNode node, String path) {
        Optional<YamlNode.Mapping> meant =
                node instanceof YamlNode.Mapping mapping ? Optional.of(typed(axis, mapping)) : alone(axis, node);
        if (meant.isEmpty()) {
            return validated(axis, node, path);
        }
        YamlNode.Mapping mapping = withMethod(axis, meant.get());
        Class<?> component =
                type(mapping).flatMap(name -> schema.component(axis, name)).orElse(null);
        if (component == null) {
            return validated(axis, mapping, path);
        }
        keys(component, mapping, path);
        if (!ComponentAlias.class.isAssignableFrom(component)) {
            return mapping;
        }
        ComponentAlias alias = (ComponentAlias) new RecordReader(schema).read(axis, mapping, path);
        return component(axis, new YamlParser(mapping.place(), line -> mapping.place()).parse(alias.expanded()), path);
    }

    /** Adds a missing {@code type} to a map, from its shorthand value or else the extension point's default. */
    private YamlNode.Mapping typed(Class<?> axis, YamlNode.Mapping mapping) {
        YamlNode alone = mapping.values().remove(ShortForms.ALONE);
        if (alone != null) {
            alone(axis, alone)
                    .ifPresentOrElse(
                            meant -> meant.values().forEach(mapping.values()::putIfAbsent),
                            () -> mapping.values().putIfAbsent(TYPE, alone));
        } else if (!mapping.values().containsKey(TYPE)) {
            schema.defaultType(axis)
                    .ifPresent(name -> mapping.values().put(TYPE, new YamlNode.Scalar(name, false, mapping.place())));
        }
        return mapping;
    }

    /** Expands a scalar into a component, reading it as a component name or else as a shorthand value. */
    private Optional<YamlNode.Mapping> alone(Class<?> axis, YamlNode node) {
        if (!(node instanceof YamlNode.Scalar value) || value.missing()) {
            return Optional.empty();
        }
        return schema.names(axis).contains(value.text())
                ? Optional.of(ShortForms.map(TYPE, value))
                : schema.abbreviation(axis, value).map(abbreviation -> {
                    YamlNode.Mapping component =
                            ShortForms.map(TYPE, new YamlNode.Scalar(abbreviation.component(), false, value.place()));
                    component.values().put(abbreviation.key().name(), value);
                    return component;
                });
    }

    /** If a phase's type names a method, fills in the method's keys as defaults. */
    private YamlNode.Mapping withMethod(Class<?> axis, YamlNode.Mapping mapping) {
        Optional<TrainingMethod> method = axis == PhaseRecipe.class
                ? type(mapping)
                        .filter(name -> !schema.components(axis).containsKey(name))
                        .flatMap(schema::method)
                : Optional.empty();
        method.ifPresent(found -> {
            mapping.values().remove(TYPE);
            over(axis, mapping, found.phase());
        });
        return mapping;
    }

    private static Optional<String> type(YamlNode.Mapping mapping) {
        return mapping.values().get(TYPE) instanceof YamlNode.Scalar name ? Optional.of(name.text()) : Optional.empty();
    }

    /**
     * Merges the user's value {@code explicit} over the default {@code rest}. A map without a type overrides individual
     * keys; a map with a type, or a bare name, replaces the component.
     */
    private YamlNode over(Type type, YamlNode explicit, YamlNode rest) {
        if (!(type instanceof Class<?> wanted)
                || !(explicit instanceof YamlNode.Mapping own)
                || own.values().containsKey(TYPE)
                || own.values().containsKey(ShortForms.ALONE)) {
            return explicit;
        }
        Optional<YamlNode.Mapping> changed = rest instanceof YamlNode.Mapping mapping
                ? Optional.of(wanted.isInterface() ? typed(wanted, mapping) : mapping)
                : alone(wanted, rest);
        Class<?> record = wanted.isInterface()
                ? changed.flatMap(DefaultKeys::type)
                        .flatMap(name -> schema.component(wanted, name))
                        .orElse(null)
                : wanted;
        if (changed.isEmpty() || record == null || !record.isRecord() || schema.impliesAnother(wanted, record, own)) {
            return explicit;
        }
        Map<String, YamlNode> others = changed.get().values();
        if (wanted.isInterface()) {
            own.values().put(TYPE, others.get(TYPE));
        }
        for (RecipeSchema.Key key : RecipeSchema.keys(record)) {
            YamlNode other = others.get(key.name());
            if (other != null) {
                YamlNode mine = own.values().get(key.name());
                own.values()
                        .put(
                                key.name(),
                                mine == null ? other : over(key.component().getGenericType(), mine, other));
            }
        }
        return own;
    }
}
