package org.waggle.executor.hub;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.architecture.Script;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/**
 * Downloads files into the cache with {@code huggingface_hub}: in the first Python that has it, else by {@code hf}.
 *
 * @param environment passed on whole, for tokens, proxies and mirrors
 */
public record HubDownloader(HubEnvironment environment) {
    private static final int NOT_INSTALLED = 99;
    private static final int STARTUP_SECONDS = 20;
    private static final Pattern ERROR = Pattern.compile("(?m)^[\\w.]*(?:Error|Exception|Timeout): +(\\S.*)");
    private static final String SCRIPT =
            Script.of(HubDownloader.class, "hub_download.py").source();

    /**
     * Downloads the given files from a Hub repository, skipping any that the repository lacks.
     *
     * @param files names or glob patterns
     * @throws RunException if no client is installed, or the download fails
     */
    public void download(HubId id, List<String> files) {
        try {
            for (List<String> command : commands(id)) {
                if (run(id, Stream.concat(command.stream(), files.stream()).toList())) {
                    return;
                }
            }
        } catch (IOException e) {
            throw failed(id, OneLine.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RunException(FailureKind.STOPPED, "Stopped while downloading " + id, e);
        }
        throw RunException.input(
                "Cannot read %s: there is no such folder, and no Hugging Face client to download it with (check the path, or run: pip install huggingface_hub, so that hf is on the PATH)",
                id);
    }

    private List<List<String>> commands(HubId id) {
        String cache = environment.cache().root().toString();
        // The script also copes with mirrors on which hf fails, so the Python of hf's environment comes before it.
        Optional<String> besideHf = environment
                .program("hf")
                .flatMap(program -> environment.program(
                        Path.of(program).resolveSibling("python3").toString()));
        Stream<List<String>> python = Stream.concat(environment.pythons(), besideHf.stream())
                .map(program -> List.of(program, "-c", SCRIPT, id.toString(), cache));
        Optional<List<String>> hf = environment
                .program("hf")
                .map(program -> List.of(
                        program,
                        "download",
                        "--revision",
                        id.revisionOrMain(),
                        "--cache-dir",
                        cache,
                        "--",
                        id.repository()));
        return Stream.concat(python, hf.stream()).toList();
    }

    /** Runs a download command. Returns false if its Python lacks {@code huggingface_hub}. */
    private boolean run(HubId id, List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile("waggle-download-", ".log");
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().clear();
            builder.environment().putAll(environment.variables());
            builder.environment()
                    .putAll(Map.of(
                            "HF_HUB_DISABLE_PROGRESS_BARS", "1", "HF_HUB_DISABLE_UPDATE_CHECK", "1", "NO_COLOR", "1"));
            int code = await(id, builder.start());
            if (code != 0 && code != NOT_INSTALLED) {
                throw failed(id, reason(new String(Files.readAllBytes(log), StandardCharsets.UTF_8), code));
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
    private int await(HubId id, Process process) throws IOException, InterruptedException {
        int seconds = STARTUP_SECONDS
                + environment
                        .first("HF_HUB_DOWNLOAD_TIMEOUT")
                        .filter(value -> value.matches("\\d{1,9}"))
                        .map(Integer::parseInt)
                        .orElse(10);
        try {
            process.getOutputStream().close();
            if (!process.waitFor(seconds, TimeUnit.SECONDS)
                    && environment.cache().pinned(id).isEmpty()) {
                throw failed(id, "no response within %d s".formatted(seconds));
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

    private static RunException failed(HubId id, String reason) {
        return RunException.input(
                "Cannot read %s: there is no such folder, and the download from the Hugging Face Hub failed: %s (check the path or id and the network; a private or gated model needs HF_TOKEN)",
                id, reason);
    }
}
