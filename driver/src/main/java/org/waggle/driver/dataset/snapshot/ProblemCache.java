package org.waggle.driver.dataset.snapshot;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.waggle.common.data.Problem;

/** A per-JVM LRU cache of snapshot row groups, bounded in bytes. */
final class ProblemCache {
    private static final long MAX_BYTES = 128L << 20;
    private static final int MAX_READERS = 4096;
    private static final ProblemCache SHARED = new ProblemCache(MAX_BYTES);

    private final long maxBytes;
    private final Map<String, ProblemReader> readers = new ConcurrentHashMap<>();
    private final Map<Key, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    ProblemCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The cache of this JVM. */
    static ProblemCache shared() {
        return SHARED;
    }

    /**
     * Returns the problem in a row of a file.
     *
     * @param file a cache key that identifies the file's contents
     * @param open opens the file if no reader is cached
     */
    Problem problem(String file, long row, Supplier<ProblemReader> open) {
        if (readers.size() > MAX_READERS) {
            readers.clear();
        }
        ProblemReader reader = readers.computeIfAbsent(file, key -> open.get());
        ProblemReader.Location place = reader.locate(row);
        return block(new Key(file, place.group()), reader).get(place.row());
    }

    /** Returns a row group's problems. Two lanes may read it concurrently; the second copy then replaces the first. */
    private List<Problem> block(Key key, ProblemReader reader) {
        synchronized (this) {
            Block known = blocks.get(key);
            if (known != null) {
                return known.problems();
            }
        }
        Block read = new Block(reader.read(key.group()), reader.bytes(key.group()));
        synchronized (this) {
            Block before = blocks.put(key, read);
            bytes += read.bytes() - (before == null ? 0 : before.bytes());
            forgetEldest();
        }
        return read.problems();
    }

    private void forgetEldest() {
        Iterator<Block> eldest = blocks.values().iterator();
        while (bytes > maxBytes && blocks.size() > 1) {
            bytes -= eldest.next().bytes();
            eldest.remove();
        }
    }

    /** Returns the cache's current size in bytes. */
    synchronized long bytes() {
        return bytes;
    }

    private record Key(String file, int group) {}

    private record Block(List<Problem> problems, long bytes) {}
}
