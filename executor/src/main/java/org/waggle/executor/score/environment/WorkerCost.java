package org.waggle.executor.score.environment;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.waggle.executor.call.python.PythonCalls;
import org.waggle.executor.call.python.WorkerMessages;

/**
 * The cost of one more worker process, which sets the default number of workers per executor.
 *
 * @param bytes memory that it shares with no other process
 * @param cpuSeconds time to load the code
 */
record WorkerCost(long bytes, double cpuSeconds) {
    private static final int MAX_WORKERS = 64;

    /** The part of the machine's or container's memory that workers may take. */
    private static final double MEMORY_SHARE = 0.125;

    /** The CPU budget for loading the environment's code in all workers, in seconds per core. */
    private static final double LOAD_SECONDS_PER_CORE = 10;

    private static final long WATCH_MILLIS = 150;
    private static final int MAX_WATCHES = 200;
    private static final long STEADY_BYTES = 256 << 10;

    /** Returns how many workers fit this machine's memory and load-time budgets, but at least 2. */
    int affordable() {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        double byMemory = MEMORY_SHARE * memory / Math.max(1, bytes);
        double byTime = LOAD_SECONDS_PER_CORE * Runtime.getRuntime().availableProcessors() / Math.max(1e-3, cpuSeconds);
        return (int) Math.max(2, Math.min(MAX_WORKERS, Math.min(byMemory, byTime)));
    }

    WorkerCost plus(long furtherBytes) {
        return new WorkerCost(bytes + furtherBytes, cpuSeconds);
    }

    /** Waits until a worker's memory stops growing, for at most 30 seconds, and returns the growth in bytes. */
    static long growth(PythonCalls worker, long bytesBefore) {
        long latest = bytesBefore;
        for (int watch = 0; watch < MAX_WATCHES; watch++) {
            try {
                TimeUnit.MILLISECONDS.sleep(WATCH_MILLIS);
            } catch (InterruptedException e) {
                throw WorkerMessages.interrupted("Python worker", e);
            }
            long previous = latest;
            latest = worker.residentBytes();
            if (latest - previous < STEADY_BYTES) {
                break;
            }
        }
        return Math.max(0, latest - bytesBefore);
    }
}
