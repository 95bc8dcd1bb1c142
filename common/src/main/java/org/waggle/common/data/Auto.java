package org.waggle.common.data;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a recipe key that is resolved at the start of a run if it is omitted or {@code auto}. A key that also has a
 * {@link Default} is resolved only if it is set to {@code auto}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.METHOD})
public @interface Auto {
    /** The rule that resolves the key. */
    Choice value();
}
