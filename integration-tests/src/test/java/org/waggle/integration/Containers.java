package org.waggle.integration;

import com.github.dockerjava.api.model.Capability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;

/** Containers of the {@code deploy/Dockerfile} image, at least as restricted as the chart's pods. */
final class Containers {
    /** The image. */
    static final String IMAGE = System.getProperty("waggle.image", "waggle:local");

    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private Containers() {}

    /** Asserts that Docker and the image are available, with a remedy if not. */
    static void thereIsAnImage() {
        Waggle.Outcome said = Program.run(List.of("docker", "image", "inspect", IMAGE));
        if (said.code() != 0) {
            throw new AssertionError("There is no image %s (start Docker, and build it: deploy/Dockerfile says how): %s"
                    .formatted(IMAGE, said.err()));
        }
    }

    /** Creates an unstarted container with the image's user, no capabilities and only {@code /tmp} writable. */
    static GenericContainer<?> lockedDown(String... command) {
        return new GenericContainer<>(IMAGE)
                .withCommand(command)
                .withTmpFs(Map.of("/tmp", "exec"))
                .withCreateContainerCmdModifier(create -> create.getHostConfig()
                        .withReadonlyRootfs(true)
                        .withCapDrop(Capability.ALL)
                        .withSecurityOpts(List.of("no-new-privileges")));
    }

    /** Runs a container without a network and returns its output; throws with that output if it fails. */
    static String output(String... command) {
        try (GenericContainer<?> container = lockedDown(command)
                .withNetworkMode("none")
                // Java resolves its own host name.
                .withCreateContainerCmdModifier(create -> create.withHostName("localhost"))
                .withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(PATIENCE))) {
            container.start();
            return container.getLogs();
        }
    }
}
