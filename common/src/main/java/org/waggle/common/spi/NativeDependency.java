package org.waggle.common.spi;

import java.io.Serializable;

/**
 * A native library or a sandbox that a component needs. A new run and {@code waggle doctor} load it on every executor.
 */
public interface NativeDependency extends Serializable {
    /** Returns the library's name, in one word. */
    String name();

    /**
     * Loads the library into this JVM, unless it is already loaded.
     *
     * @throws org.waggle.common.failure.RunException with a remedy, if the library cannot be loaded
     */
    void load();
}
