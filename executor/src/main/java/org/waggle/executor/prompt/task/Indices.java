package org.waggle.executor.prompt.task;

/** Bounds checking for problem indices. */
public final class Indices {
    private Indices() {}

    /** Returns the index, or throws {@link IllegalArgumentException} if it is not in [0, size). */
    public static long check(long index, long size) {
        if (index < 0 || index >= size) {
            throw new IllegalArgumentException(
                    "Invalid problem index: %d (must be >= 0 and < %d)".formatted(index, size));
        }
        return index;
    }
}
