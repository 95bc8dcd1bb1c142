package org.waggle.common.recipe;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a key that older resolved recipes lack. It is optional when reading and omitted at its default when writing, so
 * that old recipes stay readable and equal recipes serialize identically.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Later {
    /**
     * The value, as YAML, that runs had before the key existed, if new runs get another by default. Such a key is
     * always written.
     */
    String value() default "";
}
