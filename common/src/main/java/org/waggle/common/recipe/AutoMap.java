package org.waggle.common.recipe;

import java.util.TreeMap;

/**
 * A recipe's map that was resolved from {@code auto}, and not written by the user. It equals any map with the same
 * entries and is stored like one, so a recipe means the same either way.
 */
public final class AutoMap<V> extends TreeMap<String, V> {
    private static final long serialVersionUID = 1;
}
