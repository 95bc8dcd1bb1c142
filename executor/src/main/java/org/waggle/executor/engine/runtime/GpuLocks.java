package org.waggle.executor.engine.runtime;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Lets a GPU of a lane with several run one pass at a time, in the order of arrival. Many micro-batches are under way
 * in such a lane, but the memory plan has room for the temporary tensors of only one on each GPU.
 */
public final class GpuLocks {
    private static final Map<Integer, Lock> LOCKS = new ConcurrentHashMap<>();

    private GpuLocks() {}

    /** Runs a pass on the GPU with this index among a lane's. A lane on one device never waits. */
    public static <R> R holding(List<Integer> lane, int index, Supplier<R> pass) {
        if (lane.size() <= 1) {
            return pass.get();
        }
        Lock lock = LOCKS.computeIfAbsent(lane.get(index), any -> new ReentrantLock(true));
        return DeviceThreads.holding(lock, pass);
    }
}
