package org.waggle.executor.call.python;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.JarText;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.model.storage.ModelHost;

/** A running {@code worker.py}. Each request or response is one line: a request id, a space and JSON. */
public final class PythonProcess {
    private static final Optional<ModelHost> HOST = ModelHost.provided();
    private static final int SIGKILL = 9;
    private static final String KILLED =
            " (killed, usually for lack of memory; on a cluster, raise spark.executor.memoryOverhead)";
    private static final Pattern ANONYMOUS_MEMORY = Pattern.compile("RssAnon:\\s*(\\d+) kB");

    /** The modules of the package {@code waggle_worker}, each after those that it imports. */
    private static final List<String> MODULES = List.of(
            "spark_files",
            "errors",
            "uploads",
            "user_code",
            "images",
            "columns",
            "randomness",
            "threads",
            "outputs",
            "results",
            "forks",
            "remote",
            "variables",
            "texts",
            "roles",
            "rewards",
            "adapters",
            "schemas",
            "tools",
            "environments",
            "state",
            "episodes",
            "passing",
            "server");

    private final Process process;
    private final Writer requests;
    private final BufferedReader replies;

    private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
    private final Map<String, Future<String>> sentOnce = new ConcurrentHashMap<>();
    private final AtomicLong sent = new AtomicLong();
    private volatile @Nullable Exception failure;
    private volatile boolean killedByCaller;

    /**
     * The thread that writes requests. A write blocks while the worker is busy, which must not hold a caller past its
     * time limit.
     */
    private final ExecutorService writer = Background.pool("waggle-python-stdin", 1);

    private PythonProcess(Process process, String firstLines) {
        this.process = process;
        this.requests = process.outputWriter(UTF_8);
        this.replies = process.inputReader(UTF_8);
        writer.execute(() -> write(firstLines));
        Background.daemons("waggle-python-stdout").newThread(this::read).start();
    }

    /**
     * Starts a worker, which loads the code on the first request.
     *
     * @param function names the callee in messages
     * @param python has the interpreter as its command
     * @param code an {@code archive} in Base64, or the {@code libraries} of a process that only forks workers
     */
    public static PythonProcess start(String function, ProcessBuilder python, Map<String, String> code) {
        try {
            sparkFiles().ifPresent(folder -> python.environment().put("WAGGLE_SPARK_FILES", folder.toString()));
            python.command().addAll(List.of("-u", "-c", JarText.of(PythonProcess.class, "worker.py")));
            return new PythonProcess(python.start(), modules() + "\n" + Json.line(code));
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot start Python for %s: %s (see its key executable)".formatted(function, e.getMessage()),
                    e);
        }
    }

    /** Returns the sources of {@code waggle_worker} as a JSON object by module name, each after those it imports. */
    public static String modules() {
        Map<String, String> modules = new LinkedHashMap<>();
        for (String module : MODULES) {
            modules.put("waggle_worker." + module, JarText.of(PythonProcess.class, "waggle_worker/" + module + ".py"));
        }
        return Json.line(modules);
    }

    /** Wraps a forked process as a worker. It has inherited the {@code waggle_worker} modules from its parent. */
    static PythonProcess of(ForkedProcess process, Map<String, String> code) {
        return new PythonProcess(process, Json.line(code));
    }

    /** Returns the folder in which a worker that starts now finds the files added to the Spark session. */
    static Optional<Path> sparkFiles() {
        return HOST.flatMap(ModelHost::sparkFiles);
    }

    /** Sends a request. The response fails if the process ends first. */
    public synchronized Future<String> send(String request) {
        Exception ended = failure;
        if (ended != null) {
            return CompletableFuture.failedFuture(ended);
        }
        String number = String.valueOf(sent.incrementAndGet());
        CompletableFuture<String> response = new CompletableFuture<>();
        pending.put(number, response);
        writer.execute(() -> write(number + " " + request));
        return response;
    }

    /** Sends a request unless it was sent before, and returns the same response either way. */
    public Future<String> sendOnce(String request) {
        return sentOnce.computeIfAbsent(request, this::send);
    }

    /** Sends a request whose response nobody waits for. */
    public synchronized void post(String request) {
        if (failure == null) {
            writer.execute(() -> write("0 " + request));
        }
    }

    private void write(String line) {
        try {
            requests.write(line + "\n");
            requests.flush();
        } catch (IOException e) {
            fail(e);
        }
    }

    private void read() {
        try (replies) {
            for (String line = replies.readLine(); line != null; line = replies.readLine()) {
                // Other lines come from a wrapper script or sitecustomize, before the worker starts.
                String[] parts = line.split(" ", 2);
                CompletableFuture<String> response = parts.length < 2 ? null : pending.remove(parts[0]);
                if (response != null) {
                    response.complete(parts[1]);
                } else if (parts.length == 2 && parts[0].equals("ask")) {
                    InstanceRelay.relay(parts[1], this);
                }
            }
            fail(new EOFException());
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Fails all pending and later requests. */
    private synchronized void fail(Exception cause) {
        failure = cause;
        pending.values().forEach(response -> response.completeExceptionally(cause));
        writer.shutdown();
    }

    /** Fails all requests and kills the process. */
    public void end(Exception cause) {
        if (process.isAlive()) {
            killedByCaller = true;
        }
        fail(cause);
        kill();
    }

    /** Returns whether the worker is running and accepts requests. */
    public boolean isAlive() {
        return failure == null && process.isAlive();
    }

    /** Returns the worker's resident anonymous memory in bytes; 0 on systems other than Linux. */
    long residentBytes() {
        try {
            String status = Files.readString(Path.of("/proc", String.valueOf(process.pid()), "status"), ISO_8859_1);
            Matcher kibibytes = ANONYMOUS_MEMORY.matcher(status);
            return kibibytes.find() ? Long.parseLong(kibibytes.group(1)) << 10 : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    /**
     * Closes the worker's standard input so that it runs its exit handlers, and kills it if it is still running after a
     * second.
     */
    public void stop() {
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::kill);
        try {
            requests.close();
        } catch (IOException e) {
            kill();
        }
    }

    /** Returns " with exit code N" for error messages; empty if the worker is still running. */
    public String exitCode() throws InterruptedException {
        if (!process.waitFor(1, TimeUnit.SECONDS)) {
            return "";
        }
        int code = process.exitValue();
        // Java reports a signal as 128 plus its number, and Python, for a forked worker, as its negative.
        boolean killed = code == 128 + SIGKILL || code == -SIGKILL;
        return " with exit code " + code + (killed && !killedByCaller ? KILLED : "");
    }

    private void kill() {
        // Workers of a process pool would outlive it.
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
