package org.waggle.executor.model.policy;

import java.io.Serializable;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * The GPU memory that one task may use for its work, besides the weights that the process holds.
 *
 * @param taskBytes what the task's decoding session may take
 * @param besideBytes what the task needs while that session is open, such as a reward model's activations
 * @param sharedBytes what all tasks may take together; 0 if a plan has set {@code taskBytes} aside for this task
 * @param gpu the index of the GPU
 */
public record GpuShare(long taskBytes, long besideBytes, long sharedBytes, int gpu) implements Serializable {
    /** The share of a task that computes on the CPU. */
    public static final GpuShare NONE = reserved(Long.MAX_VALUE);

    private static final int PARTS = 1 << 20;

    /** The parts of each GPU that no task is using. */
    private static final Map<Integer, Semaphore> FREE = new ConcurrentHashMap<>();

    /** Returns a share that is always available, so that its task never waits. */
    public static GpuShare reserved(long bytes) {
        return new GpuShare(bytes, 0, 0, 0);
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
        Semaphore free = FREE.computeIfAbsent(gpu, any -> new Semaphore(PARTS, true));
        try {
            free.acquire(parts);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The task was interrupted while it waited for GPU memory");
        }
        try {
            return work.get();
        } finally {
            free.release(parts);
        }
    }
}
