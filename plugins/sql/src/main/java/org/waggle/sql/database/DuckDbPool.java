package org.waggle.sql.database;

import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.SoftReference;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.duckdb.DuckDBConnection;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TableReader.Snapshot;

/**
 * The DuckDB instances of one database in this JVM. The memory limit applies to an instance, so each runs one query at
 * a time: otherwise a query's success would depend on its neighbours. A pool that is no longer used is closed when the
 * garbage collector clears it.
 */
final class DuckDbPool {
    private static final Map<Key, SoftReference<DuckDbPool>> POOLS = new HashMap<>();
    private static final Cleaner CLEANER = Cleaner.create();

    private final BlockingDeque<DuckDBConnection> idle = new LinkedBlockingDeque<>();
    private final SqlLimits limits;
    private final Deadline deadline;
    private volatile long lastTakenNanos = System.nanoTime();

    private record Key(List<String> snapshots, SqlLimits limits) {}

    private DuckDbPool(DuckDb database) {
        limits = database.limits();
        deadline = new Deadline("DuckDB", limits);
        try (DuckDbFile file = new DuckDbFile()) {
            file.importTables(database.tables());
            for (int i = 0; i < Slots.EMBEDDED; i++) {
                idle.add(file.openRestricted(limits.memoryMib()));
            }
        } catch (IOException | SQLException e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot import the tables into DuckDB: " + e.getMessage(), e);
        }
        List<DuckDBConnection> all = List.copyOf(idle);
        CLEANER.register(this, () -> all.forEach(DuckDbPool::close));
    }

    static synchronized DuckDbPool of(DuckDb database) {
        Key key = new Key(database.tables().stream().map(Snapshot::id).toList(), database.limits());
        SoftReference<DuckDbPool> cached = POOLS.get(key);
        DuckDbPool pool = cached == null ? null : cached.get();
        if (pool == null) {
            pool = new DuckDbPool(database);
            POOLS.put(key, new SoftReference<>(pool));
        }
        return pool;
    }

    /** Waits for a free DuckDB instance, and runs {@code work} on a new connection to it. */
    <T> T withConnection(ConnectionWork<Connection, T> work) throws QueryException {
        DuckDBConnection instance = take();
        return deadline.await(() -> on(instance, work));
    }

    private <T> T on(DuckDBConnection instance, ConnectionWork<Connection, T> work) throws QueryException {
        try (Connection connection = instance.duplicate()) {
            return work.on(connection);
        } catch (SQLException e) {
            throw classified(e);
        } finally {
            idle.addFirst(instance);
        }
    }

    private QueryException classified(SQLException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.startsWith("FATAL Error")) {
            throw new RunException(FailureKind.RESOURCE, "Cannot query DuckDB: " + message, failure);
        }
        if (message.startsWith("Invalid Input Error: " + DuckDb.TOO_LARGE)) {
            return QueryException.tooLarge();
        }
        // DuckDB's message has byte counts that vary between runs.
        return message.contains("Out of Memory Error")
                ? QueryException.outOfMemory(limits)
                : QueryException.of(failure);
    }

    private DuckDBConnection take() {
        try {
            DuckDBConnection instance;
            while ((instance = idle.pollFirst(1, TimeUnit.SECONDS)) == null) {
                if (System.nanoTime() - lastTakenNanos > deadline.duration().toNanos()) {
                    throw new RunException(
                            FailureKind.RESOURCE,
                            "Cannot query DuckDB: all its instances run queries that cannot be cancelled");
                }
            }
            lastTakenNanos = System.nanoTime();
            return instance;
        } catch (InterruptedException e) {
            throw deadline.interrupted(e);
        }
    }

    private static void close(DuckDBConnection instance) {
        try {
            instance.close();
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot close DuckDB", e);
        }
    }
}
