package org.waggle.executor.prompt.task;

import org.waggle.common.data.Seed;

/**
 * The iteration order of a finite set of problems, reshuffled in every epoch.
 *
 * @param size number of problems, at least 1
 * @param key seed of the shuffles
 */
public record Epochs(long size, Seed key) {
    /** Returns the problem number, from 0 to {@code size} - 1, at a zero-based index that counts across epochs. */
    public long problemAt(long index) {
        return new Permutation(size, key.at(index / size)).permute(index % size);
    }
}
