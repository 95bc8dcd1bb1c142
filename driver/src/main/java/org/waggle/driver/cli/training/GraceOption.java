package org.waggle.driver.cli.training;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The {@code --grace} option of the commands that train. */
final class GraceOption {
    @Option(
            names = "--grace",
            paramLabel = "TIME",
            defaultValue = "20s",
            converter = DurationConverter.class,
            description = "Grace period for saving a checkpoint after SIGTERM (default: ${DEFAULT-VALUE}).")
    private Duration grace = Duration.ZERO;

    Duration period() {
        return grace;
    }
}
