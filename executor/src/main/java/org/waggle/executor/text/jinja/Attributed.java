package org.waggle.executor.text.jinja;

/** A value with attributes of its own, such as a loop. */
interface Attributed {
    /** Returns the named attribute, or {@link Undefined}. */
    Object attribute(String name);
}
