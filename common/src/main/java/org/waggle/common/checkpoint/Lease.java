package org.waggle.common.checkpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;

/**
 * A lock that lets one driver at a time write to a run folder. A driver acquires it by exclusively creating the file
 * {@code epoch-00000N} with the next number. A holder that finds a higher epoch has lost the lease.
 *
 * <p>A local holder is alive while its process runs, and a remote one while its last heartbeat is more recent than
 * {@link #SILENCE}. Ages are measured only with the file system's clock.
 */
public final class Lease implements AutoCloseable {
    /** Time without a heartbeat after which a remote holder is considered dead. */
    public static final Duration SILENCE = Duration.ofSeconds(60);

    private static final Duration BEAT = Duration.ofSeconds(5);
    private static final String EPOCH = "epoch-";
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

    /** The leases that this process has closed, but could not mark as released, as on a full disk. */
    private static final Set<Path> UNMARKED = ConcurrentHashMap.newKeySet();

    private final Storage storage;
    private final Path folder;
    private final int epoch;
    private final ScheduledExecutorService heart;
    private final ScheduledFuture<?> beats;

    private Lease(Storage storage, Path folder, int epoch) {
        this.storage = storage;
        this.folder = folder;
        this.epoch = epoch;
        this.heart = Executors.newSingleThreadScheduledExecutor(work -> {
            Thread thread = new Thread(work, "waggle-lease");
            thread.setDaemon(true);
            return thread;
        });
        this.beats = heart.scheduleAtFixedRate(this::beat, 0, BEAT.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Acquires the lease of a run folder.
     *
     * @param folder the run's {@code lease} folder
     * @throws RunException of kind {@link FailureKind#FENCED} if a live driver holds it
     */
    public static Lease acquire(Storage storage, Path folder) {
        make(storage, folder);
        int newest = newest(storage, folder);
        living(storage, folder, newest).ifPresent(reason -> {
            throw fenced("Cannot start in %s: %s".formatted(Term.path(folder.getParent()), reason));
        });
        int epoch = newest + 1;
        byte[] holder = Json.page(LeaseHolder.current());
        if (!storage.putOnce(path(folder, EPOCH, epoch), holder)) {
            throw fenced("Cannot start in %s: another driver has just started in it"
                    .formatted(Term.path(folder.getParent())));
        }
        UNMARKED.removeIf(mark -> mark.getParent().equals(folder));
        Lease lease = new Lease(storage, folder, epoch);
        lease.removeEarlier();
        return lease;
    }

    /** A sleep function that tests can replace. */
    @FunctionalInterface
    public interface Pause {
        /** Waits. */
        void take(Duration duration);
    }

    /**
     * Acquires the lease like {@link #acquire}, but first waits until a remote holder sends a heartbeat or has sent
     * none for {@link #SILENCE}. For drivers that a cluster may restart on another machine.
     *
     * @param log receives one line with the reason for waiting
     * @throws RunException of kind {@link FailureKind#FENCED} if a live driver holds it
     */
    public static Lease inherit(Storage storage, Path folder, Consumer<String> log, Pause pause) {
        make(storage, folder);
        int newest = newest(storage, folder);
        long heartbeat = lastHeartbeat(storage, folder, newest);
        boolean waits = false;
        while (isPerhapsDead(storage, folder, newest) && heartbeat == lastHeartbeat(storage, folder, newest)) {
            if (!waits) {
                living(storage, folder, newest)
                        .ifPresent(reason -> log.accept(Storage.shown(folder.getParent()) + ": " + reason));
                waits = true;
            }
            pause.take(BEAT);
        }
        return acquire(storage, folder);
    }

    /** Creates the folder, and reports a failure as a user error. */
    private static void make(Storage storage, Path folder) {
        try {
            storage.makeFolder(folder);
        } catch (RunException e) {
            throw RunFolder.unwritable(folder.getParent(), e);
        }
    }

    private static boolean isPerhapsDead(Storage storage, Path folder, int epoch) {
        return living(storage, folder, epoch).isPresent()
                && !holder(storage, path(folder, EPOCH, epoch)).isOnThisMachine();
    }

    /** Returns this lease's epoch, which starts at 1 and increases with each holder. */
    public int epoch() {
        return epoch;
    }

    /**
     * Checks that this driver still holds the lease. Call it before each write that commits output.
     *
     * @throws RunException of kind {@link FailureKind#FENCED} if a driver with a higher epoch has started
     */
    public void check() {
        int newest = newest(storage, folder);
        if (newest > epoch) {
            throw fenced("Cannot continue in %s: another driver has taken it over (epoch %d; this one has %d)"
                    .formatted(Term.path(folder.getParent()), newest, epoch));
        }
    }

    /** Releases the lease, so that the next driver need not wait. */
    @Override
    public void close() {
        beats.cancel(false);
        heart.shutdown();
        awaitLastBeat();
        Path mark = path(folder, "released-", epoch);
        UNMARKED.add(mark);
        storage.replace(mark, new byte[0]);
        UNMARKED.remove(mark);
    }

    private void awaitLastBeat() {
        try {
            if (!heart.awaitTermination(BEAT.toSeconds(), TimeUnit.SECONDS)) {
                LOG.warn("The heartbeat of {} hangs", folder.getParent());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void beat() {
        try {
            storage.replace(
                    path(folder, "heartbeat-", epoch), Instant.now().toString().getBytes(StandardCharsets.UTF_8));
        } catch (RuntimeException e) {
            LOG.warn("The heartbeat of {} failed: {}", folder.getParent(), e.getMessage());
        }
    }

    private void removeEarlier() {
        storage.list(folder).stream()
                .map(FileStatus::getPath)
                .filter(path -> number(path) < epoch)
                .forEach(storage::delete);
    }

    /** Returns whether a live driver seems to hold a lease. It writes nothing, and so trusts this machine's clock. */
    public static boolean isHeld(Storage storage, Path folder) {
        int epoch = newest(storage, folder);
        if (isReleased(storage, folder, epoch)) {
            return false;
        }
        LeaseHolder holder = holder(storage, path(folder, EPOCH, epoch));
        return holder.isOnThisMachine()
                ? holder.isRunning()
                : System.currentTimeMillis() - lastHeartbeat(storage, folder, epoch) < SILENCE.toMillis();
    }

    private static boolean isReleased(Storage storage, Path folder, int epoch) {
        Path mark = path(folder, "released-", epoch);
        return epoch == 0 || UNMARKED.contains(mark) || storage.exists(mark);
    }

    /** Returns why an epoch's holder is considered alive, or empty if it is not. */
    private static Optional<String> living(Storage storage, Path folder, int epoch) {
        if (isReleased(storage, folder, epoch)) {
            return Optional.empty();
        }
        Path file = path(folder, EPOCH, epoch);
        LeaseHolder holder = holder(storage, file);
        if (holder.isOnThisMachine()) {
            return holder.isRunning()
                    ? Optional.of("process %d on this machine holds its lease (stop that process first)"
                            .formatted(holder.pid()))
                    : Optional.empty();
        }
        Duration silence = silence(storage, folder, epoch);
        return silence.compareTo(SILENCE) < 0
                ? Optional.of(
                        "process %d on %s holds its lease, last heartbeat %d s ago (stop that process, or wait %d s if it is dead)"
                                .formatted(
                                        holder.pid(),
                                        holder.host(),
                                        silence.toSeconds(),
                                        SILENCE.minus(silence).toSeconds()))
                : Optional.empty();
    }

    private static LeaseHolder holder(Storage storage, Path file) {
        try {
            return Json.as(Json.parse(storage.read(file)), LeaseHolder.class);
        } catch (IOException e) {
            return new LeaseHolder("an unknown machine", "unknown", 0, "unknown");
        }
    }

    private static Duration silence(Storage storage, Path folder, int epoch) {
        Path probe = new Path(folder, "now-" + UUID.randomUUID());
        storage.replace(probe, new byte[0]);
        long now = modified(storage, probe);
        storage.delete(probe);
        return Duration.ofMillis(Math.max(0, now - lastHeartbeat(storage, folder, epoch)));
    }

    private static long lastHeartbeat(Storage storage, Path folder, int epoch) {
        return Math.max(
                modified(storage, path(folder, EPOCH, epoch)), modified(storage, path(folder, "heartbeat-", epoch)));
    }

    private static long modified(Storage storage, Path path) {
        return storage.writtenMillis(path).orElse(0);
    }

    private static int newest(Storage storage, Path folder) {
        return storage.list(folder).stream()
                .map(FileStatus::getPath)
                .filter(path -> path.getName().startsWith(EPOCH))
                .mapToInt(Lease::number)
                .max()
                .orElse(0);
    }

    /** Returns the epoch in a file's name, or {@code Integer.MAX_VALUE} if it has none. */
    private static int number(Path path) {
        String name = path.getName();
        String digits = name.substring(name.indexOf('-') + 1);
        return digits.matches("\\d{6,9}") ? Integer.parseInt(digits) : Integer.MAX_VALUE;
    }

    private static Path path(Path folder, String kind, int epoch) {
        return new Path(folder, "%s%06d".formatted(kind, epoch));
    }

    private static RunException fenced(String message) {
        return new RunException(FailureKind.FENCED, message);
    }
}
