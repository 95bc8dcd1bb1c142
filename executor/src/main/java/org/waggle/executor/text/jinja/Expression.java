package org.waggle.executor.text.jinja;

/** A part of a template that has a value. */
@FunctionalInterface
interface Expression {
    /**
     * Evaluates the expression without caching. Call it through {@link Scope#value}, which enforces the resource
     * limits.
     */
    Object evaluate(Scope scope);
}
