package org.waggle.common.spi;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.waggle.common.storage.Storage;

/**
 * An implementation of an extension point, which a recipe selects by name.
 *
 * <p>A component is a record whose fields are its recipe keys (in kebab-case), each with a
 * {@link org.waggle.common.data.Doc}. Its compact constructor validates them with
 * {@link org.waggle.common.failure.Check}. It is sent to executors by Java serialization, so it holds settings and
 * never open resources. Its methods are pure functions: randomness comes from the {@link org.waggle.common.data.Seed}
 * that it is passed, usually in a {@link StepContext}.
 *
 * <p>Waggle also calls the methods below on components that are nested in others, so a wrapper need not forward them,
 * except for {@link #supports}.
 */
public interface Component extends Serializable {
    /**
     * Returns whether it works with a model whose outputs have a media type, such as {@code text/plain} or
     * {@code image/png}.
     */
    default boolean supports(String mediaType) {
        return true;
    }

    /**
     * Checks that the driver has what the component needs, such as a client library, before a new run starts.
     *
     * @throws org.waggle.common.failure.RunException if something is missing, which prevents the run
     */
    default void checkSetup() {}

    /**
     * Returns the native libraries that it needs besides libtorch, without loading them.
     *
     * @param storage the driver's storage, in case the libraries needed depend on a file's format
     */
    default List<NativeDependency> nativeDependencies(Storage storage) {
        return List.of();
    }

    /** Returns the metric at whose value 0 the component has no effect. The run then prints a hint. */
    default Optional<Activity> watchedActivity() {
        return Optional.empty();
    }

    /**
     * A metric that must be positive for the component to have an effect.
     *
     * @param metric its name in the run's metrics
     * @param steps number of consecutive steps at 0 after which the hint appears, at least 1
     * @param advice what the user can change; it follows "METRIC is 0: "
     */
    record Activity(String metric, int steps, String advice) {}
}
