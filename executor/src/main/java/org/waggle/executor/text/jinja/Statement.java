package org.waggle.executor.text.jinja;

/** A part of a template that writes text or assigns variables. */
@FunctionalInterface
interface Statement {
    /** Control flow after a statement; {@code ON} proceeds to the next one. */
    enum Flow {
        ON,
        BREAK,
        CONTINUE
    }

    Flow render(Scope scope, Output out);
}
