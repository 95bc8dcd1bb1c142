package org.waggle.executor.jinja;

/** Python's {@code NoneValue}. */
enum NoneValue {
    NONE
}
