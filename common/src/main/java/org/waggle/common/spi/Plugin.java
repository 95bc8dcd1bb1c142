package org.waggle.common.spi;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.failure.RunException;

/**
 * Adds a jar's components to those that recipes can name. Built-in plugins are listed explicitly; others are found by
 * {@link java.util.ServiceLoader}.
 */
public interface Plugin {
    /** Registers this plugin's components by extension point and name. */
    void register(ComponentRegistry registry);

    /**
     * Returns whether other jars may override this plugin's components by name. All built-in components allow this, so
     * a new built-in name never breaks a user's recipe.
     */
    default boolean isReplaceable() {
        return false;
    }

    /** Returns the model architectures that this plugin adds. */
    default List<Architecture> architectures() {
        return List.of();
    }

    /**
     * Returns the plugins that the thread's context class loader or Waggle's own class loader finds.
     *
     * @throws RunException if one cannot be loaded
     */
    static List<Plugin> installed() {
        Map<Class<?>, Plugin> found = new LinkedHashMap<>();
        try {
            // Under spark-submit, the context class loader of a common pool thread does not see the application jar.
            Stream.of(Thread.currentThread().getContextClassLoader(), Plugin.class.getClassLoader())
                    .distinct()
                    .flatMap(loader -> ServiceLoader.load(Plugin.class, loader).stream())
                    .forEach(provider -> found.computeIfAbsent(provider.type(), type -> provider.get()));
        } catch (ServiceConfigurationError e) {
            throw RunException.input("Cannot load a plugin: %s (fix or remove its jar)", e);
        }
        return List.copyOf(found.values());
    }
}
