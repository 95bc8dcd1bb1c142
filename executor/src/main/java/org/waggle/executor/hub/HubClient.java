package org.waggle.executor.hub;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/**
 * Runs {@code huggingface_hub} for one download.
 *
 * @param environment passed on whole, for tokens, proxies and mirrors
 * @param hasResponded whether the download has left a sign of the Hub's first response
 * @param failure makes the exception for the reason of a failure
 */
record HubClient(HubEnvironment environment, BooleanSupplier hasResponded, Function<String, RunException> failure) {
    private static final int NOT_INSTALLED = 99;
    private static final int STARTUP_SECONDS = 20;
    private static final Pattern ERROR = Pattern.compile("(?m)^[\\w.]*(?:Error|Exception|Timeout): +(\\S.*)");

    /** Returns the interpreters that may have the client: the configured ones, then that of {@code hf}. */
    Stream<String> pythons() {
        Optional<String> besideHf = environment
                .program("hf")
                .flatMap(program -> environment.program(
                        Path.of(program).resolveSibling("python3").toString()));
        return Stream.concat(environment.pythons(), besideHf.stream());
    }

    /** Tries the commands until one has the client. Returns false if none has. */
    boolean runFirst(List<List<String>> commands) {
        try {
            for (List<String> command : commands) {
                if (run(command)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw failure.apply(OneLine.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RunException(FailureKind.STOPPED, "Stopped while downloading from the Hugging Face Hub", e);
        }
    }

    /** Runs a download command. Returns false if its Python lacks {@code huggingface_hub}. */
    private boolean run(List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile("waggle-download-", ".log");
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().clear();
            builder.environment().putAll(environment.variables());
            builder.environment()
                    .putAll(Map.of(
                            "HF_HUB_DISABLE_PROGRESS_BARS", "1", "HF_HUB_DISABLE_UPDATE_CHECK", "1", "NO_COLOR", "1"));
            int code = await(builder.start());
            if (code != 0 && code != NOT_INSTALLED) {
                throw failure.apply(reason(new String(Files.readAllBytes(log), StandardCharsets.UTF_8), code));
            }
            return code == 0;
        } finally {
            Files.deleteIfExists(log);
        }
    }

    /**
     * Waits for a download and returns its exit code. Only the Hub's first response has a deadline, without which a
     * mistyped path would hang behind a firewall.
     */
    private int await(Process process) throws IOException, InterruptedException {
        int seconds = STARTUP_SECONDS
                + environment
                        .first("HF_HUB_DOWNLOAD_TIMEOUT")
                        .filter(value -> value.matches("\\d{1,9}"))
                        .map(Integer::parseInt)
                        .orElse(10);
        try {
            process.getOutputStream().close();
            if (!process.waitFor(seconds, TimeUnit.SECONDS) && !hasResponded.getAsBoolean()) {
                throw failure.apply("no response within %d s".formatted(seconds));
            }
            return process.waitFor();
        } finally {
            process.destroy();
        }
    }

    private static String reason(String output, int code) {
        return ERROR.matcher(output)
                .results()
                .map(error -> error.group(1))
                .reduce((first, last) -> last)
                .or(() -> output.strip().lines().reduce((first, last) -> last))
                .orElse("exit code " + code);
    }
}
