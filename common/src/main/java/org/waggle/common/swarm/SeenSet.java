package org.waggle.common.swarm;

import java.util.LinkedHashSet;

/** A bounded set of 64-bit hashes, which evicts the oldest entry. */
final class SeenSet {
    static final int MAX_SIZE = 50_000;

    private final LinkedHashSet<Long> names = new LinkedHashSet<>();

    /** Adds a hash; returns false if it was already present. */
    boolean add(long name) {
        boolean isNew = names.add(name);
        if (names.size() > MAX_SIZE) {
            names.remove(names.iterator().next());
        }
        return isNew;
    }

    boolean contains(long name) {
        return names.contains(name);
    }
}
