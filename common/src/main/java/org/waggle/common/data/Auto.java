package org.waggle.common.data;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A key of a recipe that is decided when a run begins, where the recipe leaves it out or says {@code auto}. One that
 * also has a {@link Default} is decided only where it is set to {@code auto}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Auto {
    /** How it is decided. */
    Choice value();
}
