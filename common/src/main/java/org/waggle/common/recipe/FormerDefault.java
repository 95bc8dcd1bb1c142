package org.waggle.common.recipe;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a key whose default has changed, so that runs of an earlier release have the old default in their stored
 * recipes. See {@code FormerDefaults}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface FormerDefault {
    /** The old default, as YAML. */
    String value();

    /**
     * A sibling key that stored recipes have contained ever since the default changed; empty for none. If a stored
     * recipe has that sibling, the old default in it was the user's choice.
     */
    String until() default "";
}
