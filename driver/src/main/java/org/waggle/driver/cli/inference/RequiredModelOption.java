package org.waggle.driver.cli.inference;

import picocli.CommandLine.Option;

/** The {@code --model} option of the commands that take no positional model. */
final class RequiredModelOption {
    @Option(
            names = "--model",
            required = true,
            paramLabel = "RUN|DIR",
            description = "A model folder, a Hub id, or a run folder (uses its final model).")
    private String source = "";

    String source() {
        return source;
    }
}
