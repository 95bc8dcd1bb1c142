package org.waggle.driver.dataset.incremental;

import java.util.Set;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;

/** Earlier releases recorded only how far a series had read, and neither its files nor what it had skipped. */
final class SeriesMigration {
    private SeriesMigration() {}

    /** Returns whether the keys of what was read lack one. If none was recorded, everything counts as read. */
    static boolean lacks(Set<String> read, String key) {
        return !read.isEmpty() && !read.contains(key);
    }

    /** Returns what a run skipped, by its file if it wrote one. */
    static Skipped skipped(Storage storage, Path file, Supplier<Skipped> read) {
        return storage.exists(file) ? read.get() : Skipped.NONE;
    }
}
