package org.waggle.sql.database;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The SQLite files that a JVM has downloaded or built. Each run has its own, and a server's executors outlive many
 * runs, so idle files are deleted before another is made.
 */
final class TemporaryDatabases {
    static final TemporaryDatabases OF_PROCESS = new TemporaryDatabases(InstantSource.system());

    private static final Duration IDLE = Duration.ofHours(1);

    private final Map<Object, Used> files = new ConcurrentHashMap<>();
    private final InstantSource clock;

    private record Used(Path file, Instant time) {}

    TemporaryDatabases(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns a key's file for one query, and makes it if there is none. */
    Path file(Object key, Supplier<Path> make) {
        if (!files.containsKey(key)) {
            deleteIdle();
        }
        return files.compute(key, (any, known) -> new Used(known == null ? make.get() : known.file(), clock.instant()))
                .file();
    }

    private void deleteIdle() {
        files.forEach((key, used) -> {
            if (used.time().plus(IDLE).isBefore(clock.instant()) && files.remove(key, used)) {
                used.file().toFile().delete();
            }
        });
    }
}
