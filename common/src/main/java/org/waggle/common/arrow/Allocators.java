package org.waggle.common.arrow;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

/**
 * Arrow's off-heap allocators: one root per JVM and one child per operation. A child must be closed, which throws if it
 * leaked memory.
 */
public final class Allocators {
    private static final BufferAllocator ROOT = new RootAllocator();

    private Allocators() {}

    /**
     * Creates an allocator for one operation.
     *
     * @param name its name in Arrow's error messages
     */
    public static BufferAllocator child(String name) {
        return ROOT.newChildAllocator(name, 0, Long.MAX_VALUE);
    }

    /** Returns the bytes currently allocated; 0 unless a batch is being encoded or decoded. */
    public static long outstanding() {
        return ROOT.getAllocatedMemory();
    }
}
