package org.waggle.common.recipe;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A key that an earlier release wrote into its runs with another default. See {@code FormerDefaults}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface FormerDefault {
    /** That default, as YAML. */
    String value();

    /** A key of the same record that has been written ever since the change, if any. A run with it chose its value. */
    String until() default "";
}
