package org.waggle.driver.dataset.snapshot;

import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.LruCache;
import org.waggle.common.storage.Storage;

/** A per-JVM LRU cache of the row groups and footers of snapshots, bounded by the heap that they take. */
final class ProblemCache {
    private static final long MAX_BYTES = 128L << 20;
    private static final int HEAP_PER_BYTE = 8;

    /** The cache of this JVM. */
    static final ProblemCache SHARED =
            new ProblemCache(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE));

    private final LruCache<String, ProblemReader> footers;
    private final LruCache<Key, ProblemGroup> groups;

    /** Footers have a share of their own, so that reading in order reads each footer and row group once. */
    ProblemCache(long maxBytes) {
        footers = new LruCache<>(maxBytes / 4, ProblemReader::bytes);
        groups = new LruCache<>(maxBytes - maxBytes / 4, ProblemGroup::bytes);
    }

    /**
     * Returns the problem in a row of a file.
     *
     * @param contents a cache key that identifies the file's contents
     * @param storage called only if the file must be read
     */
    Problem problem(String contents, Path file, long row, Supplier<Storage> storage) {
        ProblemReader reader = footers.of(contents, () -> ProblemReader.open(storage.get(), file));
        ProblemReader.Location place = reader.locate(row);
        return groups.of(new Key(contents, place.group()), () -> reader.read(storage.get(), place.group()))
                .problem(place.row());
    }

    private record Key(String contents, int group) {}
}
