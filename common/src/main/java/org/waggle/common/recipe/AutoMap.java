package org.waggle.common.recipe;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A recipe's map that was resolved from {@code auto}, and not written by the user. It equals any map with the same
 * entries and is stored like one, so a recipe means the same either way.
 */
public final class AutoMap<V> extends TreeMap<String, V> {
    private static final long serialVersionUID = 1;

    private final TreeSet<String> chosen;

    /** Creates an empty map, none of whose entries will be the user's choice. */
    public AutoMap() {
        this(Set.of());
    }

    /** Creates an empty map, given the keys whose values the user has chosen elsewhere, as with {@code input-col}. */
    public AutoMap(Set<String> chosen) {
        this.chosen = new TreeSet<>(chosen);
    }

    /** Returns a copy that can be changed, and that is automatic if the original is. */
    public static <V> SortedMap<String, V> copyOf(Map<String, V> map) {
        SortedMap<String, V> copy = map instanceof AutoMap<V> auto ? new AutoMap<>(auto.chosen) : new TreeMap<>();
        copy.putAll(map);
        return copy;
    }

    /** Returns whether the user has chosen the value of a key. */
    public boolean isChosen(String key) {
        return chosen.contains(key);
    }
}
