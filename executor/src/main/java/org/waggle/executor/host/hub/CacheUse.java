package org.waggle.executor.host.hub;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which cached models are in use. Each read renews the modification time of the model's entry in the
 * {@link ModelCache}, which other processes see too. A run also holds its models, which renews them until it ends.
 */
public final class CacheUse {
    /** How long a model counts as in use after its last renewal. */
    static final Duration LEASE = Duration.ofSeconds(30);

    private static final long RENEWAL_SECONDS = 5;
    private static final ThreadLocal<@Nullable CacheUse> CURRENT = new ThreadLocal<>();
    private static final Set<CacheUse> OPEN = ConcurrentHashMap.newKeySet();
    private static final ScheduledExecutorService RENEWER = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(null, work, "waggle-model-use", 0, false);
        thread.setDaemon(true);
        return thread;
    });

    private final Set<Path> held = ConcurrentHashMap.newKeySet();

    private CacheUse() {}

    /** Does work that holds every Hub model that its thread resolves or reads, until it ends. */
    public static <R> R holding(Supplier<R> work) {
        CacheUse outer = CURRENT.get();
        CacheUse use = new CacheUse();
        Future<?> renewal = RENEWER.scheduleWithFixedDelay(
                () -> use.held.forEach(CacheUse::renew), RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
        CURRENT.set(use);
        OPEN.add(use);
        try {
            return work.get();
        } finally {
            renewal.cancel(false);
            OPEN.remove(use);
            CURRENT.set(outer);
        }
    }

    /** Returns a test of whether the work that this thread is {@link #holding} still runs; empty outside such work. */
    public static Optional<BooleanSupplier> ofThread() {
        return Optional.ofNullable(CURRENT.get()).map(use -> () -> OPEN.contains(use));
    }

    /** Notes the use of a Hub model's folder or file, in any cache. */
    public static void note(Path path) {
        Optional.ofNullable(CURRENT.get()).ifPresent(use -> use.held.add(path));
        renew(path);
    }

    /** Returns whether this process holds anything in a folder. */
    public static boolean isHeld(Path folder) {
        return OPEN.stream().flatMap(use -> use.held.stream()).anyMatch(path -> path.startsWith(folder));
    }

    private static void renew(Path path) {
        ModelCache.entryOf(path).ifPresent(entry -> entry.toFile().setLastModified(System.currentTimeMillis()));
    }
}
