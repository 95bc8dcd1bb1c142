package org.waggle.driver.cli.training;

import java.nio.file.Path;
import org.waggle.common.swarm.Identity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code waggle swarm-key}: prints a job's public key, which swarm peers list in order to trust that job. */
@Command(
        name = "swarm-key",
        description = {
            "Prints the public key that identifies a job in a swarm.",
            "Peers add the line to their trusted keys; the key's fingerprint follows the #.",
            "Creates the identity file if it does not exist. That file contains the private",
            "key: do not share it."
        },
        footer = {"", "Example:", "  waggle swarm-key ~/.waggle/identity.pem >> trusted-keys.txt"})
public final class SwarmKeyCommand implements Runnable {
    @Parameters(paramLabel = "FILE", description = "Identity file, as set in the recipe's exchange.identity.")
    private Path file = Path.of("");

    @Override
    public void run() {
        Identity identity = Identity.in(file);
        System.out.println(identity.key().hex() + "  # " + identity.key().fingerprint());
    }
}
