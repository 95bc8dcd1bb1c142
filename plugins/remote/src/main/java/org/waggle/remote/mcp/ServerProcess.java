package org.waggle.remote.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.waggle.common.failure.CommandSecrets;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.call.http.Service;

/** A child process that reads and writes lines. It and its descendants end with {@link #close}, or with the JVM. */
final class ServerProcess implements AutoCloseable {
    /**
     * A shell script that kills the server's process tree when the script's stdin closes, which happens even if the JVM
     * is killed and runs no shutdown hooks.
     */
    private static final String WATCHDOG = """
        trap '' HUP INT TERM
        end() { for child in $(pgrep -P "$1"); do end "$child"; done; kill -9 "$1"; }
        read -r line
        end "$0"
        """;

    private static final int BUFFER_CHARACTERS = 8192;
    private static final int KEPT_CHARACTERS = 400;
    private static final Set<ServerProcess> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ServerProcess::closeAll, "waggle-mcp-shutdown"));
    }

    private final Process process;
    private final List<String> secrets;
    private final List<String> keys;
    private final Writer input;
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final AtomicReference<String> errors = new AtomicReference<>("");

    /**
     * The thread that writes to the server's stdin. A write blocks while the server is busy, which must not hold a
     * caller past its timeout.
     */
    private final ExecutorService writer = Background.pool("waggle-mcp-stdin", 1);

    /** Starts the process, and passes each line of its output to {@code lines} on another thread. */
    ServerProcess(List<String> command, Consumer<String> lines) {
        secrets = Stream.concat(CommandSecrets.of(command).stream(), UserEnvironment.current().secrets().stream())
                .toList();
        keys = Stream.concat(CommandSecrets.of(command).stream(), UserEnvironment.current().keys().stream())
                .toList();
        process = start(command);
        input = process.outputWriter(UTF_8);
        RUNNING.add(this);
        ExecutorService readers = Background.pool("waggle-mcp-output", 2);
        CompletableFuture<Void> drained = CompletableFuture.allOf(
                CompletableFuture.runAsync(() -> readLines(lines), readers),
                CompletableFuture.runAsync(this::readErrors, readers));
        readers.shutdown();
        // A descendant may keep the streams open.
        var unused = process.onExit()
                .thenCompose(ended -> drained.completeOnTimeout(null, 1, TimeUnit.SECONDS))
                .whenComplete((done, failure) -> lost.complete(exitReason()));
    }

    private static Process start(List<String> command) {
        Process server = launch(command);
        try {
            Process watchdog = launch(List.of("/bin/sh", "-c", WATCHDOG, String.valueOf(server.pid())));
            var unused = server.onExit().thenRun(watchdog::destroyForcibly);
            return server;
        } catch (RunException e) {
            server.destroyForcibly();
            throw e;
        }
    }

    private static Process launch(List<String> command) {
        try {
            return UserEnvironment.current()
                    .process(command.toArray(String[]::new))
                    .start();
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot start the MCP server: %s (command lists a program that every executor has, then its arguments)"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    /** Completes with the reason when the process has exited or its output has become unreadable. */
    CompletableFuture<String> lost() {
        return lost;
    }

    /** Masks the secrets among the process's arguments and variables in a text that it wrote. */
    String redact(String text) {
        return Secrets.mask(text, secrets);
    }

    /** As {@link #redact}, for a result that is not marked as an error. */
    String redactResult(String text) {
        return Secrets.maskResult(text, secrets, keys);
    }

    private String exitReason() {
        String last = OneLine.of(redact(String.valueOf(errors.get())).strip());
        return "it exited with code " + process.exitValue() + (last.isEmpty() ? "" : "; standard error: " + last);
    }

    /** Queues a line. If the process has stopped reading, the caller sees its exit or a timeout. */
    void send(String line) {
        var unused = writer.submit(() -> {
            input.append(line).append('\n').flush();
            return true;
        });
    }

    private void readLines(Consumer<String> lines) {
        StringBuilder line = new StringBuilder();
        char[] buffer = new char[BUFFER_CHARACTERS];
        try (Reader output = process.inputReader(UTF_8)) {
            for (int count = output.read(buffer); count >= 0; count = output.read(buffer)) {
                for (int i = 0; i < count; i++) {
                    if (buffer[i] == '\n') {
                        lines.accept(line.toString());
                        line.setLength(0);
                    } else if (line.append(buffer[i]).length() > Service.MAX_RESPONSE_SIZE) {
                        lost.complete("it sent more than %,d characters".formatted(Service.MAX_RESPONSE_SIZE));
                        return;
                    }
                }
            }
        } catch (IOException e) {
            lost.complete("its output is unreadable: " + e.getMessage());
        }
    }

    private void readErrors() {
        char[] buffer = new char[BUFFER_CHARACTERS];
        try (Reader output = process.errorReader(UTF_8)) {
            for (int count = output.read(buffer); count >= 0; count = output.read(buffer)) {
                String text = errors.get() + new String(buffer, 0, count);
                errors.set(text.substring(Math.max(0, text.length() - KEPT_CHARACTERS)));
            }
        } catch (IOException e) {
            errors.set("unreadable: " + e.getMessage());
        }
    }

    /** Closes the server's stdin, which signals it to exit, and kills any remaining processes after a second. */
    private CompletableFuture<?> stop() {
        List<ProcessHandle> descendants = process.descendants().toList();
        var unused = writer.submit(() -> {
            input.close();
            return true;
        });
        return exit().thenCompose(ended -> {
            process.toHandle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            RUNNING.remove(this);
            return exit();
        });
    }

    private CompletableFuture<Process> exit() {
        return process.onExit().completeOnTimeout(process, 1, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        stop().join();
    }

    private static void closeAll() {
        RUNNING.stream().map(ServerProcess::stop).toList().forEach(CompletableFuture::join);
    }
}
