package org.waggle.executor.text.jinja;

import java.util.HashMap;
import java.util.Map;

/**
 * Jinja's {@code namespace()} object. Unlike ordinary variables, its attributes keep values assigned inside a loop
 * after the loop ends.
 */
final class Namespace implements Attributed {
    private final Map<String, Object> attributes;

    Namespace(Map<String, Object> attributes) {
        this.attributes = new HashMap<>(attributes);
    }

    void set(String name, Object value) {
        attributes.put(name, value);
    }

    @Override
    public Object attribute(String name) {
        Object value = attributes.get(name);
        return value == null ? new Undefined("the namespace has no attribute '" + name + "'") : value;
    }
}
