package org.waggle.common.data;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Describes a recipe key (on a record component) or a component (on its record) in the generated reference. A key that
 * several records share is annotated once, on its accessor in their interface; this also holds for {@link Default} and
 * {@link Auto}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.METHOD, ElementType.TYPE})
public @interface Doc {
    /** One or two sentences, with unit and range. */
    String value();
}
