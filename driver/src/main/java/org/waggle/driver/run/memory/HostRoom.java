package org.waggle.driver.run.memory;

import org.apache.spark.SparkConf;
import org.waggle.driver.spark.SparkSessions;

/** The host memory that an executor has outside its heap, in bytes. */
record HostRoom(SparkConf conf, Hardware hardware) {
    /** The baseline memory use of Spark, the JVM and libtorch. */
    static final double PROCESS_BYTES = 700e6;

    private static final double MEBIBYTE = 1 << 20;
    private static final double OVERHEAD_FACTOR = 0.1;
    private static final double MIN_OVERHEAD = 384 * MEBIBYTE;

    /** Returns the most that an executor can use beside a run that needs {@code heapBytes} of its heap. */
    double limit(double heapBytes) {
        return isInContainer() ? overhead() : hardware.machine() - Math.min((double) hardware.heap(), heapBytes);
    }

    /**
     * Returns what an executor can count on for tensors. Outside a container, other executors may take the rest of the
     * machine, so it counts only on the share of its cores.
     */
    double assured(double heapBytes) {
        double share = isInContainer() || SparkSessions.isOneProcess(conf)
                ? 1
                : Math.min(1, conf.getDouble("spark.executor.cores", hardware.cores()) / hardware.cores());
        return limit(heapBytes) - (1 - share) * hardware.machine() - PROCESS_BYTES;
    }

    /**
     * Returns whether executors run on YARN or Kubernetes, which kill a container that exceeds its heap plus memory
     * overhead. Elsewhere the limit is the machine's memory.
     */
    boolean isInContainer() {
        String master = conf.get("spark.master");
        return master.startsWith("yarn") || master.startsWith("k8s");
    }

    private double overhead() {
        double factor = conf.getDouble("spark.executor.memoryOverheadFactor", OVERHEAD_FACTOR);
        return conf.contains("spark.executor.memoryOverhead")
                ? conf.getSizeAsMb("spark.executor.memoryOverhead") * MEBIBYTE
                : Math.max(MIN_OVERHEAD, factor * hardware.heap());
    }
}
