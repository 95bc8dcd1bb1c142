package org.waggle.driver.memory;

import com.sun.management.OperatingSystemMXBean;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;

/**
 * The memory of a process that computes, in bytes.
 *
 * @param heap largest heap of its JVM
 * @param machine memory of its machine or container
 * @param gpu total memory of its smallest GPU; 0 if it computes on the CPU
 */
public record Hardware(long heap, long machine, long gpu) implements Serializable {
    /** Returns this process's hardware, with {@code gpu} bytes of GPU memory. */
    public static Hardware here(long gpu) {
        return new Hardware(
                Runtime.getRuntime().maxMemory(),
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
                gpu);
    }

    /** Returns the hardware of one executor. */
    public static Hardware ofExecutor(JavaSparkContext spark) {
        return spark.isLocal()
                ? ofTask()
                : Transfers.collect(spark.parallelize(List.of(0), 1).map(any -> ofTask()))
                        .get(0);
    }

    private static Hardware ofTask() {
        return here(GpuSize.smallest(TaskGpus.usable()));
    }
}
