package org.waggle.service.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options for a server, which are here for {@code --help}. The launchers give a command with {@code --remote} to
 * the Python package, so the JVM can only refuse them.
 */
final class RemoteOptions {
    private RemoteOptions() {}

    static CommandSpec ofRuns() {
        return CommandSpec.create()
                .addOption(option("--remote", "URL", "A server of waggle serve, such as sc://localhost:15002."))
                .addOption(option("--follow", "", "With --remote, prints the run's log until the run ends."));
    }

    static CommandSpec ofTrain() {
        return ofRuns().addOption(
                        option("--priority", "N", "With --remote, interrupts runs of lower priority (default: 0)."))
                .addOption(option("--tag", "TEXT", "With --remote, a tag for lists of runs; may be repeated."));
    }

    private static OptionSpec option(String name, String label, String description) {
        return OptionSpec.builder(name)
                .paramLabel(label)
                .type(label.isEmpty() ? boolean.class : String.class)
                .description(description)
                .parameterConsumer((arguments, option, command) -> {
                    throw new CommandLine.ParameterException(
                            command.commandLine(),
                            "Invalid %s: it is for a server (run the waggle command with --remote URL)"
                                    .formatted(name));
                })
                .build();
    }
}
