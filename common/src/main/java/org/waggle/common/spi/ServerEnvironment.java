package org.waggle.common.spi;

/** A mix-in for an environment whose actions run on a server, which {@code waggle check} calls only on request. */
public interface ServerEnvironment extends Environment {
    /** Returns whether this environment, as configured, runs its actions on a server. */
    default boolean actsOnServer() {
        return true;
    }
}
