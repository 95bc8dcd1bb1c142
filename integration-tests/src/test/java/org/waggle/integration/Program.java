package org.waggle.integration;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs external programs. */
final class Program {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final List<String> SPARK_OPTIONS =
            List.of("--add-opens", "--enable-native-access", "--sun-misc-unsafe-memory-access", "-Dio.netty");

    private Program() {}

    /**
     * Returns the command that runs a main class in a new JVM with this JVM's class path.
     *
     * @param options JVM options; Spark's module options are added
     */
    static List<String> java(List<String> options, String type) {
        List<String> command =
                new ArrayList<>(List.of(ProcessHandle.current().info().command().orElseThrow()));
        command.addAll(ChildJvms.options());
        command.addAll(options);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> SPARK_OPTIONS.stream().anyMatch(option::startsWith))
                .forEach(command::add);
        command.addAll(List.of("-cp", ChildJvms.classPath(), type));
        return command;
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Runs a command to completion; the exit code is 127 if it cannot start. */
    static Waggle.Outcome run(List<String> command) {
        try {
            Path out = Files.createTempFile("out", ".txt");
            Path err = Files.createTempFile("err", ".txt");
            try {
                return new Waggle.Outcome(code(command, out, err), Files.readString(out), Files.readString(err));
            } finally {
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException e) {
            return new Waggle.Outcome(127, "", String.valueOf(e.getMessage()));
        }
    }

    private static int code(List<String> command, Path out, Path err) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (process.waitFor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                return process.exitValue();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.destroyForcibly();
        throw new IOException("%s has not ended within %s".formatted(String.join(" ", command), PATIENCE));
    }
}
