package org.waggle.executor.policy;

import java.io.Serializable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * The GPU memory that one task may use for its work, besides the weights that the process holds.
 *
 * @param taskBytes what the task's decoding session may take
 * @param besideBytes what the task needs while that session is open, such as a reward model's activations
 * @param sharedBytes what all tasks may take together; 0 if a plan has set {@code taskBytes} aside for this task
 */
public record GpuShare(long taskBytes, long besideBytes, long sharedBytes) implements Serializable {
    /** The share of a task that computes on the CPU. */
    public static final GpuShare NONE = reserved(Long.MAX_VALUE);

    private static final int PARTS = 1 << 20;

    /** The parts of the GPU that no task is using. A process computes on one GPU. */
    private static final Semaphore FREE = new Semaphore(PARTS, true);

    /** Returns a share that is always available, so that its task never waits. */
    public static GpuShare reserved(long bytes) {
        return new GpuShare(bytes, 0, 0);
    }

    /**
     * Runs work that allocates up to {@code bytes}, once the other tasks leave room for it. Tasks wait only if the
     * smallest batch of one exceeds its share, as when many cores share a GPU, or if the user has set the batch size.
     */
    public <R> R inTurn(long bytes, Supplier<R> work) {
        if (sharedBytes == 0) {
            return work.get();
        }
        int parts = (int) (PARTS * Math.min(1, (double) (bytes + besideBytes) / sharedBytes));
        try {
            FREE.acquire(parts);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The task was interrupted while it waited for GPU memory");
        }
        try {
            return work.get();
        } finally {
            FREE.release(parts);
        }
    }
}
