package org.waggle.executor.host.hub;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the driver tells executors about a Hub model in its cache. It holds no token.
 *
 * @param model the id, with a commit hash
 * @param folder the snapshot's absolute path on the driver
 * @param files the files that Waggle reads
 * @param endpoint the driver's {@code HF_ENDPOINT}; empty for the default
 * @param offline whether the driver has downloads disabled
 * @param limited whether the driver limits its model cache, in which case executors limit theirs
 */
public record SnapshotOffer(
        String model, String folder, List<SnapshotFile> files, String endpoint, boolean offline, boolean limited) {
    public SnapshotOffer {
        files = List.copyOf(files);
    }

    /**
     * Describes files of a snapshot in the driver's cache.
     *
     * @param known descriptions from an earlier offer, whose files are read again only if they have changed
     */
    public static SnapshotOffer of(HubEnvironment driver, HubId pinned, List<String> names, List<SnapshotFile> known)
            throws IOException {
        Path snapshot = driver.cache().snapshot(pinned);
        List<SnapshotFile> files = new ArrayList<>();
        for (String name : names) {
            Optional<SnapshotFile> same = known.stream()
                    .filter(file -> file.name().equals(name) && file.isUnchangedIn(snapshot))
                    .findFirst();
            files.add(same.isPresent() ? same.get() : SnapshotFile.read(snapshot, name));
        }
        String endpoint = driver.first(HubEnvironment.ENDPOINT).orElse("");
        return new SnapshotOffer(
                pinned.toString(),
                snapshot.toString(),
                files,
                endpoint,
                driver.isOffline(),
                driver.limitedCache().isPresent());
    }

    HubId id() {
        return HubId.parse(model).orElseThrow();
    }

    /** Returns a folder name that changes with the files' contents. */
    public String fingerprint() {
        return Integer.toHexString(files.stream()
                .map(file -> file.name() + " " + file.bytes() + " " + file.checksum())
                .toList()
                .hashCode());
    }
}
