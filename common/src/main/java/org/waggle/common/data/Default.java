package org.waggle.common.data;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The default value of a recipe key. A run stores its resolved values, so changing a default never affects existing
 * runs.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.METHOD})
public @interface Default {
    /**
     * The value in YAML. For a component or record, list only the keys that differ from its own defaults; a recipe can
     * override them individually.
     */
    String value();
}
