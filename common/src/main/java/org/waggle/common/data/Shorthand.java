package org.waggle.common.data;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the key whose value alone can specify its component: {@code task: sums.jsonl} is a dataset with that path. A
 * map without {@code type} also selects such a component.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Shorthand {
    /** Regular expression that a shorthand value must match. */
    String value() default "(?s).*";
}
