package org.waggle.executor.text.jinja;

/** Python's {@code None}. */
enum NoneValue {
    NONE
}
