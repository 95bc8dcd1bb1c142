package org.waggle.executor.host.hub;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RetryPolicy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.waggle.common.architecture.Script;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/**
 * Runs the commands of {@code hub_download.py}, in the first Python that has {@code huggingface_hub}.
 *
 * @param environment passed on whole, for tokens, proxies and mirrors
 * @param pythons the interpreters to try before those of the environment
 * @param waits how often to wait for the Hub's rate limit, which the library does only for files
 * @param failure makes the exception for the reason of a failure
 */
record HubClient(HubEnvironment environment, List<String> pythons, int waits, Function<String, RunException> failure) {
    /** This many waits of the default minute outlast the five minutes over which the Hub counts requests. */
    static final int PATIENT = 6;

    private static final int RATE_LIMITED = 98;
    private static final int NOT_INSTALLED = 99;

    /** The script's exit code and last line. */
    private record Outcome(int code, String line) {}

    /** Runs a command on a repository and the environment's cache, and returns its result. */
    String run(String command, String id, List<String> more) {
        String script = Script.of(HubClient.class, "hub_download.py").source();
        List<String> arguments = new ArrayList<>(
                List.of("-c", script, command, id, environment.cache().root().toString()));
        arguments.addAll(more);
        Outcome outcome = interpreters()
                .map(python -> retried(
                        Stream.concat(Stream.of(python), arguments.stream()).toList()))
                .filter(each -> each.code() != NOT_INSTALLED)
                .findFirst()
                .orElseThrow(() -> failure.apply("found no Python with the client; run pip install huggingface_hub"));
        return switch (outcome.code()) {
            case 0 -> outcome.line();
            case RATE_LIMITED ->
                throw failure.apply("its rate limit (status 429) applies after %d waits".formatted(waits));
            default -> throw failure.apply(outcome.line());
        };
    }

    /** Tools such as pipx put a link to {@code hf} on the PATH, and keep its Python beside the link's target. */
    private Stream<String> interpreters() {
        Stream<String> besideHf = environment.program("hf").stream().map(HubClient::pythonBeside);
        Stream<String> installed = Stream.concat(besideHf, Stream.of("python3"))
                .map(environment::program)
                .flatMap(Optional::stream);
        return Stream.of(pythons.stream(), environment.pythons(), installed)
                .flatMap(each -> each)
                .distinct();
    }

    private static String pythonBeside(String program) {
        try {
            return Path.of(program).toRealPath().resolveSibling("python3").toString();
        } catch (IOException e) {
            return "python3";
        }
    }

    private Outcome retried(List<String> command) {
        RetryPolicy<Outcome> rateLimit = RetryPolicy.<Outcome>builder()
                .handleIf((outcome, error) -> error == null && outcome.code() == RATE_LIMITED)
                .withDelayFn(last ->
                        Duration.ofSeconds(Long.parseLong(last.getLastResult().line())))
                .withMaxRetries(waits)
                .onRetryScheduled(retry -> LoggerFactory.getLogger(HubClient.class)
                        .warn(
                                "Waiting {} s for the rate limit of the Hugging Face Hub (it is higher with HF_TOKEN)",
                                retry.getDelay().toSeconds()))
                .build();
        try {
            return Failsafe.with(rateLimit).get(() -> attempt(command));
        } catch (FailsafeException e) {
            throw e.getCause() instanceof InterruptedException stop
                    ? RunException.interrupted(
                            FailureKind.STOPPED, "Stopped while downloading from the Hugging Face Hub", stop)
                    : failure.apply(OneLine.ofRoot(e));
        }
    }

    private Outcome attempt(List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile("waggle-download-", ".log");
        Process process = null;
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().clear();
            builder.environment().putAll(environment.variables());
            builder.environment().put("HF_HUB_DISABLE_PROGRESS_BARS", "1");
            process = builder.start();
            process.getOutputStream().close();
            int code = process.waitFor();
            Stream<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    .strip()
                    .lines();
            return new Outcome(code, lines.reduce((first, last) -> last).orElse("exit code " + code));
        } finally {
            Optional.ofNullable(process).ifPresent(Process::destroy);
            Files.deleteIfExists(log);
        }
    }
}
