package org.waggle.common.recipe;

/**
 * A component that is an alias for another, its target. Reading a user's recipe replaces the alias with the target. An
 * alias's keys cannot be {@code auto}.
 */
public interface ComponentAlias {
    /** Returns the target component as YAML, which may omit keys that have defaults. */
    String expanded();
}
