package org.waggle.service.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.service.page.ServerToken;

/**
 * Has the token that a server has made, for its user's clients: {@code ~/.waggle/tokens/MACHINE/ADDRESS-PORT}. The
 * server locks it while it listens, and the system unlocks it however the process ends. So a client can tell its own
 * server from whoever has the port afterwards. {@code _own_server.py} reads it.
 */
final class TokenFile {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** A channel that is collected would be closed, and so unlocked. */
    private static final List<FileChannel> HELD = new ArrayList<>();

    private TokenFile() {}

    /** Writes and locks the file of a server that already listens, and returns it. Throws a {@code RunException}. */
    static Path write(String token, InetAddress address, int port) {
        Path tokens = Path.of(
                Objects.requireNonNullElse(System.getenv("HOME"), System.getProperty("user.home")), ".waggle/tokens");
        try {
            Path folder = Files.createDirectories(
                    tokens.resolve(machine()),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            // Only its owner can read a temporary file, under any umask.
            Path fresh = Files.writeString(Files.createTempFile(folder, ".", ""), token, StandardCharsets.UTF_8);
            FileChannel locked = FileChannel.open(fresh, StandardOpenOption.WRITE);
            HELD.add(locked);
            locked.lock();
            Path path =
                    folder.resolve((address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress()) + "-" + port);
            Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE).toFile().deleteOnExit();
            return path;
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot keep the server's token in %s: %s (set HOME to a folder of yours, or %s to a token)"
                            .formatted(tokens, OneLine.of(e), ServerToken.VARIABLE),
                    e);
        }
    }

    /** Machines may share a home folder. Java's own way to the name fails if that does not resolve. */
    private static String machine() throws IOException {
        return Files.exists(HOST_NAME)
                ? Files.readString(HOST_NAME).strip()
                : InetAddress.getLocalHost().getHostName();
    }
}
