package org.waggle.executor.host.hub;

import java.util.List;
import org.waggle.common.failure.RunException;

/**
 * Downloads a model's files into the cache with {@code huggingface_hub}. Each method throws a {@link RunException} if
 * no Python has that library, or a request fails; some files may have arrived.
 *
 * @param environment passed on whole, for tokens, proxies and mirrors
 */
public record HubDownloader(HubEnvironment environment) {
    /** Downloads the files that match the names or glob patterns, skipping any that the repository lacks. */
    public void download(HubId id, List<String> files) {
        patient(id).run("model", id.toString(), files);
    }

    /**
     * As {@link #download}, for a cached model that loads without the files. So it waits neither for a Hub that does
     * not respond within {@code HF_HUB_ETAG_TIMEOUT}, nor for a rate limit.
     */
    public void completeIfReachable(HubId pinned, List<String> files) {
        impatient(pinned, List.of()).run("rest", pinned.toString(), files);
    }

    /**
     * As {@link #completeIfReachable}, for an executor, which has another source.
     *
     * @param files exact names, at least one
     * @param pythons the interpreters to try first
     */
    void downloadIfReachable(HubId pinned, List<String> files, List<String> pythons) {
        impatient(pinned, pythons).run("files", pinned.toString(), files);
    }

    /** Returns the bytes that {@link #download} would add to the cache. */
    public long missingBytes(HubId pinned, List<String> files) {
        return Long.parseLong(patient(pinned).run("size", pinned.toString(), files));
    }

    private HubClient patient(HubId id) {
        return new HubClient(
                environment,
                List.of(),
                HubClient.PATIENT,
                reason -> RunException.input(
                        "Cannot read %s: there is no such folder, and the download from the Hugging Face Hub failed: %s (check the path or id and the network; a private or gated model needs HF_TOKEN)",
                        id, reason));
    }

    private HubClient impatient(HubId id, List<String> pythons) {
        return new HubClient(
                environment, pythons, 0, reason -> RunException.input("Cannot download %s: %s", id, reason));
    }
}
