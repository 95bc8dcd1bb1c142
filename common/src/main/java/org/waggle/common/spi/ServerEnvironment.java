package org.waggle.common.spi;

/** A mix-in for an environment whose actions run on a server, which {@code waggle check} calls only on request. */
public interface ServerEnvironment extends Environment {
    /** Returns false if this instance uses no server after all. */
    default boolean actsOnServer() {
        return true;
    }
}
