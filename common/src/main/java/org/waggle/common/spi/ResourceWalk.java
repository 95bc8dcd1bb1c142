package org.waggle.common.spi;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Records;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Resources.Declared;

/**
 * Walks a tree of records, maps and lists, and replaces the values of keys annotated with {@code Resource}.
 *
 * @param key path of the current position; empty at the root
 * @param owners the enclosing components with their paths, outermost first
 */
record ResourceWalk(String key, List<Map.Entry<String, Object>> owners, Function<Declared, String> replacement) {
    static Map<String, Resource> annotations(Class<?> type) {
        Map<String, Resource> found = new LinkedHashMap<>();
        Records.components(type).forEach((name, component) -> {
            Resource resource = component.getAnnotation(Resource.class);
            if (resource != null) {
                found.put(name, resource);
            }
        });
        return found;
    }

    /**
     * Returns the reward with each declared model name mapped through {@code found}. This is the default implementation
     * of {@link Reward#asking}, which an override may call.
     */
    static Reward withModels(Reward reward, UnaryOperator<String> found) {
        Function<Declared, String> models =
                declared -> declared.kind() == Resource.Kind.MODEL ? found.apply(declared.value()) : declared.value();
        return (Reward) new ResourceWalk("", List.of(), models).keys(reward);
    }

    Object visit(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> copy = new LinkedHashMap<>(map);
            copy.replaceAll((name, entry) -> child(name).visit(entry));
            return copy.equals(map) ? map : copy;
        }
        if (value instanceof List<?> list) {
            List<Object> copy = IntStream.range(0, list.size())
                    .mapToObj(index -> item(list, index).visit(list.get(index)))
                    .toList();
            return copy.equals(list) ? list : copy;
        }
        return value instanceof Reward reward && overridesAsking(reward) ? asked(reward) : keys(value);
    }

    private Object keys(Object component) {
        if (!(component instanceof Record record)) {
            return component;
        }
        Map<String, Resource> annotations = annotations(record.getClass());
        Map<String, Object> values = Records.values(record);
        Map<String, Object> copy = new LinkedHashMap<>(values);
        ResourceWalk inside = inside(record);
        copy.replaceAll((name, value) -> {
            Resource resource = annotations.get(name);
            return resource != null
                            && values.getOrDefault(resource.unless(), "").equals("")
                    ? inside.child(name).declared(resource.value(), value)
                    : inside.child(name).visit(value);
        });
        return copy.equals(values) ? record : Records.with(record, copy.values());
    }

    private Object declared(Resource.Kind kind, Object value) {
        if (value instanceof List<?> list) {
            return IntStream.range(0, list.size())
                    .mapToObj(index -> item(list, index).declared(kind, list.get(index)))
                    .toList();
        }
        if (value instanceof String text) {
            return text.isEmpty() ? text : replacement.apply(new Declared(key, kind, text, owners));
        }
        throw RunException.input("Invalid @Resource on %s: the key must be a String or a List<String>", key);
    }

    /**
     * Replaces the resources of a reward that overrides {@code Reward.asking}: first the annotated keys, then the model
     * names that the override reports. Names that the first pass produced are not replaced again.
     */
    private Reward asked(Reward reward) {
        Set<String> known = new HashSet<>();
        ResourceWalk noting = new ResourceWalk(key, owners, declared -> {
            String replaced = replacement.apply(declared);
            known.add(replaced);
            return replaced;
        });
        Reward walked = (Reward) noting.keys(reward);
        return walked.asking(
                model -> known.contains(model) ? model : (String) inside(reward).declared(Resource.Kind.MODEL, model));
    }

    private static boolean overridesAsking(Reward reward) {
        return Stream.of(reward.getClass().getMethods())
                .anyMatch(method -> method.getName().equals("asking") && method.getDeclaringClass() != Reward.class);
    }

    private ResourceWalk inside(Object owner) {
        return new ResourceWalk(
                key,
                Stream.concat(owners.stream(), Stream.of(Map.entry(key, owner))).toList(),
                replacement);
    }

    private ResourceWalk child(Object name) {
        return new ResourceWalk(key.isEmpty() ? name.toString() : key + "." + name, owners, replacement);
    }

    /**
     * Returns the walk positioned at a list item. Paths address phases by name, and the items of other lists by index.
     */
    private ResourceWalk item(List<?> list, int index) {
        return key.equals("phases") && list.get(index) instanceof Record phase
                ? child(Records.values(phase).getOrDefault("name", index))
                : new ResourceWalk("%s[%d]".formatted(key, index), owners, replacement);
    }
}
