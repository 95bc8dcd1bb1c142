package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;

/** A worker that {@code forks.py} has forked. Its input and output are named pipes, and it inherits standard error. */
public final class ForkedProcess extends Process {
    private static final String NAME = "Python process that forks workers";
    private static final int UNKNOWN_EXIT_CODE = -1;

    private final PythonProcess parent;
    private final ProcessHandle handle;
    private final OutputStream requests;
    private final InputStream responses;
    private @Nullable Future<String> exit;

    private ForkedProcess(PythonProcess parent, ProcessHandle handle, Path pipes) throws IOException {
        this.parent = parent;
        this.handle = handle;
        // Not channels, which an interrupt of one episode's thread would close for all.
        this.requests = new FileOutputStream(pipes.resolve("requests").toFile());
        this.responses = new FileInputStream(pipes.resolve("responses").toFile()) {
            @Override
            public void close() throws IOException {
                super.close();
                reap();
            }
        };
    }

    /**
     * Asks a process to fork.
     *
     * @param seconds time limit, which includes the parent's imports
     * @throws RunException if it cannot
     */
    public static ForkedProcess of(PythonProcess parent, int seconds) {
        try {
            Path pipes = Files.createTempDirectory("waggle-pipes-");
            try {
                String request = JsonNodeFactory.instance
                        .objectNode()
                        .put("folder", pipes.toString())
                        .toString();
                JsonNode child =
                        WorkerMessages.checked(NAME, parent.send(request).get(seconds, TimeUnit.SECONDS));
                ProcessHandle handle = ProcessHandle.of(child.path("pid").asLong())
                        .orElseThrow(() -> new IOException("its process is not visible to Java"));
                return new ForkedProcess(parent, handle, pipes);
            } finally {
                Files.deleteIfExists(pipes.resolve("requests"));
                Files.deleteIfExists(pipes.resolve("responses"));
                Files.delete(pipes);
            }
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw RunException.input("Cannot start a further Python worker: %s", e);
        } catch (InterruptedException e) {
            throw WorkerMessages.interrupted(NAME, e);
        }
    }

    /**
     * Has the parent kill this worker and collect its exit code. Until then, the worker's process id cannot be reused.
     */
    private synchronized void reap() {
        if (exit == null) {
            exit = parent.send(JsonNodeFactory.instance
                    .objectNode()
                    .put("pid", handle.pid())
                    .toString());
        }
    }

    private synchronized Future<String> reaped() {
        reap();
        return Objects.requireNonNull(exit);
    }

    @Override
    public OutputStream getOutputStream() {
        return requests;
    }

    @Override
    public InputStream getInputStream() {
        return responses;
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public int waitFor() throws InterruptedException {
        try {
            return WorkerMessages.json(NAME, reaped().get()).path("code").asInt(UNKNOWN_EXIT_CODE);
        } catch (ExecutionException e) {
            return UNKNOWN_EXIT_CODE;
        }
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException("Cannot read the exit code of a running process");
        }
        try {
            return waitFor();
        } catch (InterruptedException e) {
            throw WorkerMessages.interrupted(NAME, e);
        }
    }

    @Override
    public synchronized boolean isAlive() {
        return exit == null || !exit.isDone();
    }

    @Override
    public void destroy() {
        handle.destroyForcibly();
        try {
            requests.close();
        } catch (IOException e) {
            // Nothing is left to write.
            return;
        }
    }

    @Override
    public ProcessHandle toHandle() {
        return handle;
    }
}
