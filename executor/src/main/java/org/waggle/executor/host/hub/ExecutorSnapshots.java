package org.waggle.executor.host.hub;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/**
 * Gets Hub models on an executor when it first needs them. Each file comes from the nearest place that has the driver's
 * bytes: the driver's cache if that is shared, the executor's own cache, the Hub, or the driver. The snapshot's folder
 * holds a link to the file or, in the last case, a copy. A file appears there only after it has been verified.
 *
 * @param scratch the {@link ModelCache} for snapshots, which the executors of one machine may share
 * @param environment the executor's variables
 */
public record ExecutorSnapshots(Path scratch, HubEnvironment environment, Driver driver) {
    private static final Logger LOG = LoggerFactory.getLogger(ExecutorSnapshots.class);

    /** What an executor needs from its Spark application. */
    public interface Driver {
        /** Returns the driver's description of a model; empty if it offers none for this id. */
        Optional<SnapshotOffer> offer(HubId id);

        /** Returns the {@linkplain SnapshotOffer#fingerprint fingerprints} of the models that runs are using. */
        Set<String> held();

        /** Opens an offered file, by its path on the driver. */
        InputStream open(Path file) throws IOException;

        /** Returns the interpreters on this machine that may have {@code huggingface_hub}. */
        List<String> pythons();
    }

    /**
     * Returns the complete folder of a model's snapshot; empty if the driver does not offer it.
     *
     * @throws RunException if a file cannot be fetched
     */
    public Optional<Path> find(HubId id) {
        return driver.offer(id).map(offer -> {
            CacheUse.note(entry(offer));
            try {
                if (!missing(offer).isEmpty()) {
                    cache(offer).write(entry(offer), () -> fetch(offer));
                }
                return folder(offer);
            } catch (IOException e) {
                throw new RunException(
                        FailureKind.RESOURCE,
                        "Cannot fetch model %s from the driver: %s (an executor needs room for it in %s)"
                                .formatted(offer.model(), OneLine.of(e), scratch),
                        e);
            }
        });
    }

    private Path folder(SnapshotOffer offer) {
        return new HubCache(entry(offer)).snapshot(offer.id());
    }

    /** Returns the largest first: a download is tried on the first file, and stops at one that the Hub lacks. */
    private List<SnapshotFile> missing(SnapshotOffer offer) {
        Path folder = folder(offer);
        return offer.files().stream()
                .filter(file -> !Files.exists(folder.resolve(file.name())))
                .sorted(Comparator.comparingLong(SnapshotFile::bytes).reversed())
                .toList();
    }

    private ModelCache cache(SnapshotOffer offer) {
        return new ModelCache(
                scratch, limitedCache(offer).map(ModelCache::fixedBytes).orElse(OptionalLong.of(Long.MAX_VALUE)));
    }

    private Optional<ModelCache> limitedCache(SnapshotOffer offer) {
        return (offer.limited() ? environment.limited() : environment).limitedCache();
    }

    private Path entry(SnapshotOffer offer) {
        return scratch.resolve(offer.fingerprint());
    }

    private void makeRoom(SnapshotOffer offer) {
        long bytes = missing(offer).stream().mapToLong(SnapshotFile::bytes).sum();
        if (bytes > 0) {
            Set<String> held = driver.held();
            cache(offer)
                    .makeRoom(
                            offer.id(),
                            entry(offer),
                            bytes,
                            other -> held.contains(other.toFile().getName()));
        }
    }

    private void fetch(SnapshotOffer offer) throws IOException {
        Path shared = Path.of(offer.folder());
        link(offer, shared, file -> file.isUnchangedIn(shared));
        linkCopies(offer, shared);
        linkCopies(offer, environment.cache().snapshot(offer.id()));
        if (!missing(offer).isEmpty() && !offer.offline() && !environment.isOffline()) {
            makeRoom(offer);
            HubEnvironment downloading = downloading(offer);
            download(offer, downloading);
            linkCopies(offer, downloading.cache().snapshot(offer.id()));
        }
        makeRoom(offer);
        for (SnapshotFile file : missing(offer)) {
            copy(offer, file);
        }
    }

    private void linkCopies(SnapshotOffer offer, Path source) throws IOException {
        link(offer, source, file -> file.matches(source.resolve(file.name())));
    }

    private void link(SnapshotOffer offer, Path source, Predicate<SnapshotFile> isThere) throws IOException {
        for (SnapshotFile file : missing(offer)) {
            if (isThere.test(file)) {
                Files.createSymbolicLink(vacated(offer, file), source.resolve(file.name()));
            }
        }
    }

    /** Returns a missing file's path, after removing any link whose target has been deleted. */
    private Path vacated(SnapshotOffer offer, SnapshotFile file) throws IOException {
        Path path = folder(offer).resolve(file.name());
        Files.createDirectories(path.getParent());
        Files.deleteIfExists(path);
        return path;
    }

    /**
     * Defaults to the driver's mirror, and avoids the executor's own cache if downloads must be evictable, or if it
     * cannot be written, as in a container without a home.
     */
    private HubEnvironment downloading(SnapshotOffer offer) {
        HubEnvironment mirrored = offer.endpoint().isEmpty()
                        || environment.first(HubEnvironment.ENDPOINT).isPresent()
                ? environment
                : environment.with(HubEnvironment.ENDPOINT, offer.endpoint());
        return environment.cache().isWritable() && limitedCache(offer).isEmpty()
                ? mirrored
                : mirrored.downloadingTo(entry(offer).resolve("hub"));
    }

    private void download(SnapshotOffer offer, HubEnvironment downloading) {
        List<String> names = missing(offer).stream().map(SnapshotFile::name).toList();
        try {
            new HubDownloader(downloading).downloadIfReachable(offer.id(), names, driver.pythons());
        } catch (RunException e) {
            if (e.kind() == FailureKind.STOPPED) {
                throw e;
            }
            LOG.info("{}; fetching it from the driver", e.getMessage());
        }
    }

    private void copy(SnapshotOffer offer, SnapshotFile file) throws IOException {
        Path original = Path.of(offer.folder(), file.name());
        Path partial = entry(offer).resolve("copy.incomplete");
        try {
            try (InputStream in = driver.open(original);
                    OutputStream out = Files.newOutputStream(partial)) {
                in.transferTo(out);
            }
            if (!file.matches(partial)) {
                throw RunException.input(
                        "Cannot read model %s: %s has changed on the driver while in use (start again)",
                        offer.model(), original);
            }
            Files.move(partial, vacated(offer, file), StandardCopyOption.ATOMIC_MOVE);
        } catch (FileNotFoundException e) {
            throw RunException.input(
                    "Cannot read model %s: it is no longer in the driver's cache (call transform again, or resume the run, which downloads it)",
                    offer.model());
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
