package org.waggle.common.recipe;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.waggle.common.data.Records;

/**
 * Finds and replaces components at any nesting depth. It uses reflection on records, so it also works for plugins'
 * components.
 */
public final class Components {
    private Components() {}

    /** Returns the outermost components of a type in a record, map or list. */
    public static <C> List<C> find(Object root, Class<C> type) {
        List<C> found = new ArrayList<>();
        replace(root, type, component -> {
            found.add(component);
            return component;
        });
        return found;
    }

    /** As {@link #find}, but also returns the components that are nested in one that was found, after it. */
    public static <C> List<C> all(Object root, Class<C> type) {
        List<C> found = new ArrayList<>();
        for (C component : find(root, type)) {
            found.add(component);
            if (component instanceof Record record) {
                found.addAll(all(Records.values(record), type));
            }
        }
        return found;
    }

    /**
     * Returns a record, map or list with each component of a type replaced; unchanged parts are shared.
     *
     * @param replacement returns a component of the same extension point
     */
    public static <C> Object replace(Object root, Class<C> type, Function<C, Object> replacement) {
        if (type.isInstance(root)) {
            return replacement.apply(type.cast(root));
        }
        if (root instanceof Map<?, ?> map) {
            Map<Object, Object> copy = new LinkedHashMap<>(map);
            copy.replaceAll((key, value) -> replace(value, type, replacement));
            return copy.equals(map) ? map : copy;
        }
        if (root instanceof List<?> list) {
            List<Object> copy =
                    list.stream().map(item -> replace(item, type, replacement)).toList();
            return copy.equals(list) ? list : copy;
        }
        if (root instanceof Record record) {
            List<Object> values = new ArrayList<>(Records.values(record).values());
            List<?> replaced = (List<?>) replace(values, type, replacement);
            return replaced.equals(values) ? record : Records.with(record, replaced);
        }
        return root;
    }
}
