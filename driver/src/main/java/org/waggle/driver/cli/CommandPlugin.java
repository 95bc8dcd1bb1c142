package org.waggle.driver.cli;

/**
 * Adds a jar's commands to the command line. List the implementation, which needs a public constructor without
 * arguments, in {@code META-INF/services/org.waggle.driver.cli.CommandPlugin}.
 *
 * <p>It is a service of its own, so that executors load no commands, and {@code --help} loads no components.
 */
public interface CommandPlugin {
    /** Registers this plugin's commands and options. It runs at every start, so it should be fast. */
    void register(CommandRegistry commands);
}
