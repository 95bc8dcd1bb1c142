package org.waggle.executor.host.hub;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/**
 * A folder of Hub models that only Waggle writes to, with a limit on its size. Each entry is a subfolder that holds one
 * revision and shares no file with another, so it can be evicted whatever layout {@code huggingface_hub} gives it.
 * Processes may share the folder.
 *
 * @param root a folder called {@link #FOLDER}
 * @param fixedBytes the limit; if empty, half of the disk space that other files leave, which models in use may exceed
 */
public record ModelCache(Path root, OptionalLong fixedBytes) {
    /** The name of a cache's folder. */
    public static final String FOLDER = "waggle-hub";

    /** The variable that sets the limit. */
    public static final String LIMIT = "WAGGLE_MODEL_CACHE_SIZE";

    private static final Logger LOG = LoggerFactory.getLogger(ModelCache.class);
    private static final String LOCK = "lock";
    private static final String EVICTED = "evicted";
    private static final String COMPLETE = "complete";

    /** A file lock excludes only other processes. */
    private static final Lock THREADS = new ReentrantLock();

    /** A change to a cache. */
    interface Change {
        void make() throws IOException;
    }

    /** Returns the entry that contains a path; empty for a path outside such a cache. */
    public static Optional<Path> entryOf(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent)
                .filter(folder ->
                        folder.endsWith(Path.of(FOLDER, folder.toFile().getName())))
                .findFirst()
                .filter(entry -> entry.toFile().getName().matches("(models--.*@)?[0-9a-f]+"));
    }

    /** Returns the driver's entry for a model, which need not exist. */
    public Path entry(HubId pinned) {
        return root.resolve(pinned.folderName() + "@" + pinned.revision());
    }

    /** Returns whether the driver's download into an entry has ended, and the entry has not been evicted since. */
    public static boolean isComplete(Path entry) {
        return Files.exists(entry.resolve(COMPLETE));
    }

    /** Returns whether the driver has ever downloaded all of a model. */
    public boolean wasComplete(HubId pinned) {
        return Files.exists(receipt(entry(pinned)));
    }

    private Path receipt(Path entry) {
        return root.resolve("." + entry.getFileName() + ".downloaded");
    }

    /** Downloads a part of an entry, unless it is complete or another download completes it first. */
    public void begin(Path entry, Runnable download) {
        unlessComplete(entry, download::run);
    }

    /** As {@link #begin}, for the last part. */
    public void complete(Path entry, Runnable download) {
        unlessComplete(entry, () -> {
            download.run();
            Files.writeString(receipt(entry), "");
            Files.createFile(entry.resolve(COMPLETE));
        });
    }

    private void unlessComplete(Path entry, Change change) {
        try {
            write(entry, () -> {
                if (!isComplete(entry)) {
                    change.make();
                }
            });
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Writes to an entry while no other thread or process changes the cache. */
    void write(Path entry, Change change) throws IOException {
        Path lock = Files.createDirectories(root).resolve(LOCK);
        THREADS.lock();
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.lock();
            Files.createDirectories(entry);
            change.make();
            CacheUse.note(entry);
        } finally {
            THREADS.unlock();
        }
    }

    /**
     * Evicts the least recently used entries until more bytes fit into the entry that is being written. Waits for a
     * lease to end, if necessary.
     *
     * @param isHeld tells the entries that a run is known to need
     * @throws RunException if the entries in use leave no room within a fixed limit
     */
    public void makeRoom(HubId model, Path entry, long moreBytes, Predicate<Path> isHeld) {
        deleteLeftovers(entry);
        Instant start = Instant.now();
        long limitBytes = fixedBytes.orElseGet(() -> (root.toFile().getUsableSpace() + bytes(root)) / 2);
        while (bytes(root) + moreBytes > limitBytes) {
            List<Path> unused = children(root)
                    .filter(other -> entryOf(other).isPresent() && !other.equals(entry) && !isHeld.test(other))
                    .filter(other -> !lastUse(other).isAfter(start))
                    .toList();
            long needed = bytes(root)
                    + moreBytes
                    - unused.stream().mapToLong(ModelCache::bytes).sum();
            if (needed > limitBytes && fixedBytes.isPresent()) {
                throw full(model, bytes(entry) + moreBytes, needed, limitBytes);
            }
            if (unused.isEmpty()) {
                return;
            }
            Path oldest = unused.stream()
                    .min(Comparator.comparing(ModelCache::lastUse))
                    .orElseThrow();
            if (lastUse(oldest).plus(CacheUse.LEASE).isAfter(Instant.now())) {
                pause();
            } else {
                LOG.info("Evicting {} to make room for {}", oldest, model);
                evict(oldest);
            }
        }
    }

    /** Renames an entry first, so that no reader finds a model that lacks some of its files. */
    private void evict(Path entry) {
        try {
            FileUtil.fullyDelete(Files.move(entry, root.resolve(EVICTED)).toFile());
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private RunException unwritable(IOException cause) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot write to the model cache in %s: %s (check its permissions and free space)"
                        .formatted(root, OneLine.of(cause)),
                cause);
    }

    /** Deletes what an interrupted eviction or download has left. */
    private void deleteLeftovers(Path entry) {
        children(root)
                .filter(child -> child.endsWith(EVICTED))
                .map(Path::toFile)
                .forEach(FileUtil::fullyDelete);
        files(entry)
                .map(Path::toFile)
                .filter(file -> file.getName().endsWith(".incomplete"))
                .forEach(FileUtil::fullyDelete);
    }

    private RunException full(HubId model, long ownBytes, long neededBytes, long limitBytes) {
        boolean fitsAlone = ownBytes <= limitBytes;
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot fetch model %s: it needs %s%s, and the cache in %s is limited to %s (raise %s, or storage.modelCache.sizeLimit in the Helm chart%s)"
                        .formatted(
                                model,
                                shown(ownBytes),
                                fitsAlone ? " beside %s of models in use".formatted(shown(neededBytes - ownBytes)) : "",
                                root,
                                shown(limitBytes),
                                LIMIT,
                                fitsAlone ? "; if another run uses them, try again after it" : ""));
    }

    private static String shown(long bytes) {
        return String.format(Locale.ROOT, "%.2f GiB", bytes / (double) (1 << 30));
    }

    private static void pause() {
        try {
            TimeUnit.SECONDS.sleep(1);
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped while waiting for room in the model cache", e);
        }
    }

    private static Instant lastUse(Path entry) {
        return Instant.ofEpochMilli(entry.toFile().lastModified());
    }

    private static long bytes(Path folder) {
        return children(folder)
                .flatMap(ModelCache::files)
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    /** Returns the files below a path, without links, whose targets are counted where they are. */
    private static Stream<Path> files(Path path) {
        if (Files.isSymbolicLink(path)) {
            return Stream.empty();
        }
        return Files.isDirectory(path) ? children(path).flatMap(ModelCache::files) : Stream.of(path);
    }

    private static Stream<Path> children(Path folder) {
        return Stream.ofNullable(folder.toFile().listFiles())
                .flatMap(Stream::of)
                .map(File::toPath);
    }
}
