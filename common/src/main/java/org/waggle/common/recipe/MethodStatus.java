package org.waggle.common.recipe;

/** How established a method is. Listings show methods in this order. */
public enum MethodStatus {
    /** One of the few methods that most people need. */
    RECOMMENDED,
    /** An established variant or building block; the default. */
    STANDARD,
    /** Implements a single paper, with little evidence beyond it. */
    EXPERIMENTAL
}
