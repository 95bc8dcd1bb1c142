package org.waggle.common.recipe;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a key that older resolved recipes lack. It is optional when reading and omitted at its default when writing, so
 * that old recipes stay readable and equal recipes serialize identically. On a record, it marks every key.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.METHOD, ElementType.TYPE})
public @interface Later {
    /**
     * The value, as YAML, to assume for runs that predate the key. Set it only if the default for new runs differs; the
     * key is then always written.
     */
    String value() default "";
}
