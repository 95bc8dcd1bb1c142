package org.waggle.code.sandbox;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.call.python.PythonExecutable;
import org.waggle.executor.model.storage.ModelHost;

/** A running server of the sandbox, for one thread at a time. It exits when its input closes, so also with the JVM. */
final class ServerProcess {
    private static final Optional<ModelHost> HOST = ModelHost.provided();

    /** The exit code with which the server refuses to start. */
    private static final int REFUSED = 1;

    private final Sandbox sandbox;
    private final Process process;
    private boolean hasAnswered;

    ServerProcess(Sandbox sandbox) {
        this.sandbox = sandbox;
        try {
            process = UserEnvironment.current()
                    .process(python(sandbox), "-c", Protocol.SCRIPT)
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw Sandbox.cannotStart(e.getMessage() + " (set sandbox.executable to Python 3.10 or later)");
        }
    }

    private static String python(Sandbox sandbox) {
        return PythonExecutable.configured(
                        sandbox.executable(),
                        HOST.flatMap(ModelHost::sparkPython).orElse(""))
                .orElse(PythonExecutable.DEFAULT);
    }

    /** Runs a request. After a fault, this server must not be used again. */
    Result run(Request request) {
        Timeout timeout = Timeout.after(Duration.ofSeconds(sandbox.deadlineSeconds()), this::kill);
        try {
            send((hasAnswered ? "" : Protocol.opening(sandbox, request)) + Protocol.request(sandbox, request));
            return receive();
        } catch (IOException e) {
            return Result.ofFault(
                    timeout.hasExpired().isDone()
                            ? "it gave no answer in %d s".formatted(sandbox.deadlineSeconds())
                            : String.valueOf(e.getMessage()));
        } finally {
            timeout.cancel();
        }
    }

    private void send(String text) {
        try {
            process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            // The server has ended, and its output says why.
            return;
        }
    }

    private Result receive() throws IOException {
        BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
        String last = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Optional<Result> answer = Protocol.answer(line);
            if (answer.isPresent()) {
                hasAnswered = true;
                return answer.get();
            }
            last = line.isBlank() ? last : line;
        }
        int code = process.onExit().join().exitValue();
        if (!hasAnswered && code == REFUSED) {
            throw Sandbox.cannotStart(last);
        }
        throw new EOFException("its server ended with exit code " + code + (last.isEmpty() ? "" : ": " + last));
    }

    /** Lets the server remove its files and exit. */
    void stop() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            process.destroy();
        }
    }

    private void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
