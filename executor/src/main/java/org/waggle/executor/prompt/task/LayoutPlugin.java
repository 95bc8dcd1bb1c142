package org.waggle.executor.prompt.task;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.spi.Plugin;

/** A plugin that knows the columns of its field's published datasets. */
public interface LayoutPlugin extends Plugin {
    /** The columns of a dataset. */
    @FunctionalInterface
    interface Samples {
        /**
         * Returns the start of a text at a path of {@code task.columns}, or an empty string for any other value and if
         * only the type is known. Empty if no row has a value there.
         */
        Optional<String> at(String path);
    }

    /**
     * Corrects or completes the roles that the built-in formats have found, unless the recipe sets them.
     *
     * @param roles role to column; mutable
     */
    void assignRoles(Map<String, String> roles, Samples samples);
}
