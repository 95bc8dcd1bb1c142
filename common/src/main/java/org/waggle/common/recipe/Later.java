package org.waggle.common.recipe;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A key that complete recipes didn't always have. Where it is what it is by default they still lack it, so that those
 * of before can be read, and equal ones are written alike.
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
