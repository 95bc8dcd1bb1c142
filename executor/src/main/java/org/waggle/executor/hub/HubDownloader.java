package org.waggle.executor.hub;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.architecture.Script;
import org.waggle.common.failure.RunException;

/**
 * Downloads files into the cache with {@code huggingface_hub}: in the first Python that has it, else by {@code hf}.
 *
 * @param environment passed on whole, for tokens, proxies and mirrors
 */
public record HubDownloader(HubEnvironment environment) {
    private static final String SCRIPT =
            Script.of(HubDownloader.class, "hub_download.py").source();
    private static final String FILES_SCRIPT =
            Script.of(HubDownloader.class, "hub_files.py").source();
    private static final String SIZE_SCRIPT =
            Script.of(HubDownloader.class, "hub_size.py").source();
    private static final Pattern SIZE = Pattern.compile("(?m)^bytes: (\\d+)$");

    /**
     * Downloads the given files from a Hub repository, skipping any that the repository lacks.
     *
     * @param files names or glob patterns
     * @throws RunException if no client is installed, or the download fails
     */
    public void download(HubId id, List<String> files) {
        HubClient client = new HubClient(
                environment, () -> environment.cache().pinned(id).isPresent(), reason -> failed(id, reason));
        List<List<String>> commands = commands(client, id).stream()
                .map(command -> Stream.concat(command.stream(), files.stream()).toList())
                .toList();
        if (client.runFirst(commands)) {
            return;
        }
        throw RunException.input(
                "Cannot read %s: there is no such folder, and no Hugging Face client to download it with (check the path, or run: pip install huggingface_hub, so that hf is on the PATH)",
                id);
    }

    /**
     * Downloads files of one commit for an executor, which has another source. So it waits neither for a Hub that does
     * not respond within {@code HF_HUB_ETAG_TIMEOUT}, nor for a rate limit.
     *
     * @param files exact names, at least one
     * @param pythons the interpreters to try first
     * @throws RunException if the download fails; some files may have arrived
     */
    void downloadIfReachable(HubId pinned, List<String> files, List<String> pythons) {
        Function<String, RunException> failure = reason -> RunException.input("Cannot download %s: %s", pinned, reason);
        HubClient client = new HubClient(environment, () -> true, failure, seconds -> {
            throw failure.apply("the Hub's rate limit has been reached");
        });
        String cache = environment.cache().root().toString();
        List<List<String>> commands = Stream.concat(pythons.stream(), client.pythons())
                .distinct()
                .map(python -> Stream.of(python, "-c", FILES_SCRIPT, pinned.repository(), pinned.revision(), cache))
                .map(command -> Stream.concat(command, files.stream()).toList())
                .toList();
        if (!client.runFirst(commands)) {
            throw failure.apply("no Python on this machine has huggingface_hub");
        }
    }

    /**
     * Returns the bytes that {@link #download} would add to the cache.
     *
     * @throws RunException if no Python has the client, or a request fails
     */
    public long missingBytes(HubId pinned, List<String> files) {
        HubClient client = new HubClient(environment, () -> true, reason -> failed(pinned, reason));
        String snapshot = environment.cache().snapshot(pinned).toString();
        List<List<String>> commands = client.pythons()
                .map(python -> Stream.of(python, "-c", SIZE_SCRIPT, pinned.repository(), pinned.revision(), snapshot))
                .map(command -> Stream.concat(command, files.stream()).toList())
                .toList();
        return client.outputOfFirst(commands)
                .flatMap(output -> SIZE.matcher(output).results().findFirst())
                .map(size -> Long.parseLong(size.group(1)))
                .orElseThrow(() -> RunException.input(
                        "Cannot find the size of %s, which %s needs (set WAGGLE_PYTHON to a Python with huggingface_hub)",
                        pinned, ModelCache.LIMIT));
    }

    private List<List<String>> commands(HubClient client, HubId id) {
        String cache = environment.cache().root().toString();
        // The script also copes with mirrors on which hf fails, so the Python of hf's environment comes before it.
        Stream<List<String>> python =
                client.pythons().map(program -> List.of(program, "-c", SCRIPT, id.toString(), cache));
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

    private static RunException failed(HubId id, String reason) {
        return RunException.input(
                "Cannot read %s: there is no such folder, and the download from the Hugging Face Hub failed: %s (check the path or id and the network; a private or gated model needs HF_TOKEN)",
                id, reason);
    }
}
