package org.waggle.common.spi;

import java.io.Serializable;

/**
 * An implementation of an extension point, which a recipe selects by name.
 *
 * <p>A component is a record whose fields are its recipe keys (in kebab-case), each with a
 * {@link org.waggle.common.data.Doc}. Its compact constructor validates them with
 * {@link org.waggle.common.failure.Check}. It is sent to executors by Java serialization, so it holds settings and
 * never open resources. Its methods are pure functions: randomness comes from the {@link org.waggle.common.data.Seed}
 * that it is passed, usually in a {@link StepContext}.
 *
 * <p>Released extension points gain no methods. An optional ability is a mix-in interface that a component also
 * implements, such as {@link SetupCheck}.
 */
public interface Component extends Serializable {
    /**
     * Returns whether it works with a model whose outputs have a media type, such as {@code text/plain} or
     * {@code image/png}.
     */
    default boolean supports(String mediaType) {
        return true;
    }
}
