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
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/**
 * Runs {@code huggingface_hub} for one download.
 *
 * @param environment passed on whole, for tokens, proxies and mirrors
 * @param hasResponded whether the download has left a sign of the Hub's first response
 * @param failure makes the exception for the reason of a failure
 * @param onRateLimit is told the seconds of each wait for the Hub's rate limit, and may throw to end the download
 */
record HubClient(
        HubEnvironment environment,
        BooleanSupplier hasResponded,
        Function<String, RunException> failure,
        IntConsumer onRateLimit) {
    private static final int NOT_INSTALLED = 99;
    private static final int STARTUP_SECONDS = 20;
    private static final Pattern ERROR = Pattern.compile("(?m)^[\\w.]*(?:Error|Exception|Timeout): +(\\S.*)");

    /** The pauses if the Hub names none. Together they outlast the five minutes over which it counts requests. */
    private static final List<Integer> PAUSE_SECONDS = List.of(5, 15, 45, 120, 180);

    /** The client's settings for a log that {@link RateLimits} can read. */
    private static final Map<String, String> PLAIN_LOG = Map.of(
            "HF_HUB_DISABLE_PROGRESS_BARS", "1",
            "HF_HUB_DISABLE_UPDATE_CHECK", "1",
            "HF_HUB_VERBOSITY", "warning",
            "NO_COLOR", "1");

    /** Creates a client that waits for the Hub's rate limit, and logs that. */
    HubClient(HubEnvironment environment, BooleanSupplier hasResponded, Function<String, RunException> failure) {
        this(
                environment,
                hasResponded,
                failure,
                seconds -> LoggerFactory.getLogger(HubClient.class)
                        .warn(
                                "Waiting {} s for the rate limit of the Hugging Face Hub (it is higher with HF_TOKEN)",
                                seconds));
    }

    private record Outcome(int code, String output) {}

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
        return outputOfFirst(commands).isPresent();
    }

    /** As {@link #runFirst}, but returns what the command has printed. */
    Optional<String> outputOfFirst(List<List<String>> commands) {
        try {
            for (List<String> command : commands) {
                Outcome outcome = run(command);
                if (outcome.code() != NOT_INSTALLED) {
                    return Optional.of(outcome.output());
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            throw failure.apply(OneLine.of(e));
        } catch (InterruptedException e) {
            throw RunException.interrupted(
                    FailureKind.STOPPED, "Stopped while downloading from the Hugging Face Hub", e);
        }
    }

    /** Runs a download command, which must succeed unless its Python lacks {@code huggingface_hub}. */
    private Outcome run(List<String> command) throws IOException, InterruptedException {
        Outcome outcome = attempt(command);
        // The client retries requests for files by itself, but not those for a repository's information.
        for (int retry = 0; outcome.code() != 0 && RateLimits.hasFailed(outcome.output()); retry++) {
            if (retry == PAUSE_SECONDS.size()) {
                throw failure.apply("its rate limit (status 429) still applies after %d waits".formatted(retry));
            }
            int seconds = RateLimits.secondsToReset(outcome.output()).orElse(PAUSE_SECONDS.get(retry));
            onRateLimit.accept(seconds);
            TimeUnit.SECONDS.sleep(seconds);
            outcome = attempt(command);
        }
        if (outcome.code() != 0 && outcome.code() != NOT_INSTALLED) {
            throw failure.apply(reason(outcome));
        }
        return outcome;
    }

    private Outcome attempt(List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile("waggle-download-", ".log");
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().clear();
            builder.environment().putAll(environment.variables());
            builder.environment().putAll(PLAIN_LOG);
            return await(builder.start(), log);
        } finally {
            Files.deleteIfExists(log);
        }
    }

    /**
     * Waits for a download. Only the Hub's first response has a deadline, without which a mistyped path would hang
     * behind a firewall.
     */
    private Outcome await(Process process, Path log) throws IOException, InterruptedException {
        int deadline = STARTUP_SECONDS
                + environment
                        .first("HF_HUB_DOWNLOAD_TIMEOUT")
                        .filter(value -> value.matches("\\d{1,9}"))
                        .map(Integer::parseInt)
                        .orElse(10);
        try {
            process.getOutputStream().close();
            int reported = 0;
            for (int seconds = 1; !process.waitFor(1, TimeUnit.SECONDS); seconds++) {
                String output = text(log);
                List<Integer> waits = RateLimits.waitSeconds(output);
                if (waits.size() > reported) {
                    reported = waits.size();
                    onRateLimit.accept(waits.get(reported - 1));
                }
                if (seconds == deadline && !RateLimits.hasRetried(output) && !hasResponded.getAsBoolean()) {
                    throw failure.apply("no response within %d s".formatted(deadline));
                }
            }
            return new Outcome(process.exitValue(), text(log));
        } finally {
            process.destroy();
        }
    }

    private static String text(Path log) throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    private static String reason(Outcome outcome) {
        return ERROR.matcher(outcome.output())
                .results()
                .map(error -> error.group(1))
                .reduce((first, last) -> last)
                .or(() -> outcome.output().strip().lines().reduce((first, last) -> last))
                .orElse("exit code " + outcome.code());
    }
}
