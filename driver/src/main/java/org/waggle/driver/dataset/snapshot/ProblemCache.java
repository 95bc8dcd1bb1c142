package org.waggle.driver.dataset.snapshot;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.Storage;

/** A per-JVM LRU cache of the row groups and footers of snapshots, bounded by the heap that they take. */
final class ProblemCache {
    private static final long MAX_BYTES = 128L << 20;
    private static final int HEAP_PER_BYTE = 8;

    /** The key of a file's footer, in place of a row group's index. */
    private static final int FOOTER = -1;

    /** One footer and one row group stay whatever their size, so that reading in order reads each once. */
    private static final int MIN_ENTRIES = 2;

    private static final ProblemCache SHARED =
            new ProblemCache(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE));

    private final long maxBytes;
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    ProblemCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** A footer or a row group. */
    sealed interface Entry permits ProblemReader, ProblemGroup {
        /** Returns the heap that it takes. Its size in the file can be a hundredth of that. */
        long bytes();
    }

    /** The cache of this JVM. */
    static ProblemCache shared() {
        return SHARED;
    }

    /**
     * Returns the problem in a row of a file.
     *
     * @param contents a cache key that identifies the file's contents
     * @param storage called only if the file must be read
     */
    Problem problem(String contents, Path file, long row, Supplier<Storage> storage) {
        ProblemReader reader =
                (ProblemReader) entry(new Key(contents, FOOTER), () -> ProblemReader.open(storage.get(), file));
        ProblemReader.Location place = reader.locate(row);
        ProblemGroup group =
                (ProblemGroup) entry(new Key(contents, place.group()), () -> reader.read(storage.get(), place.group()));
        return group.problem(place.row());
    }

    /** Two lanes may read an entry concurrently; the second copy then replaces the first. */
    private Entry entry(Key key, Supplier<Entry> reading) {
        synchronized (this) {
            Entry known = entries.get(key);
            if (known != null) {
                return known;
            }
        }
        Entry read = reading.get();
        synchronized (this) {
            Entry before = entries.put(key, read);
            bytes += read.bytes() - (before == null ? 0 : before.bytes());
            forgetEldest();
        }
        return read;
    }

    private void forgetEldest() {
        Iterator<Entry> eldest = entries.values().iterator();
        while (bytes > maxBytes && entries.size() > MIN_ENTRIES) {
            bytes -= eldest.next().bytes();
            eldest.remove();
        }
    }

    /** Returns the cache's current size in bytes. */
    synchronized long bytes() {
        return bytes;
    }

    private record Key(String contents, int group) {}
}
