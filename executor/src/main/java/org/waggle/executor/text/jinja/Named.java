package org.waggle.executor.text.jinja;

import java.util.HashMap;
import java.util.Map;

/** A registry of filters or tests by name. */
final class Named<T> {
    private final String kind;
    private final Map<String, T> all = new HashMap<>();

    /**
     * Creates an empty registry.
     *
     * @param kind the type of its entries for error messages, such as {@code filter}
     */
    Named(String kind) {
        this.kind = kind;
    }

    /** Registers an entry under one or more space-separated names. */
    Named<T> add(String names, T one) {
        for (String name : names.split(" ", -1)) {
            all.put(name, one);
        }
        return this;
    }

    boolean has(String name) {
        return all.containsKey(name);
    }

    T of(String name) {
        T one = all.get(name);
        if (one == null) {
            throw TemplateFailure.of("there is no %s named '%s'", kind, name);
        }
        return one;
    }
}
