package org.waggle.driver.run.memory;

import com.sun.management.OperatingSystemMXBean;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.LocalDisk;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/**
 * The resources of a process that computes. Sizes are in bytes.
 *
 * @param heap largest heap of its JVM
 * @param machine memory of its machine or container
 * @param gpu total memory of its smallest GPU; 0 if it computes on the CPU
 * @param cores processors of its machine or container
 * @param disk free space in Spark's local folders
 * @param cpu how it would compute on its CPU
 */
public record Hardware(long heap, long machine, long gpu, int cores, long disk, CpuArithmetic cpu)
        implements Serializable {
    /** Returns this process's hardware, with {@code gpu} bytes of GPU memory. */
    public static Hardware here(long gpu) {
        return new Hardware(
                Runtime.getRuntime().maxMemory(),
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
                gpu,
                Runtime.getRuntime().availableProcessors(),
                LocalDisk.freeBytes(),
                CpuArithmetic.expected());
    }

    /** Returns this hardware with so many bytes of GPU memory. */
    public Hardware withGpu(long bytes) {
        return new Hardware(heap, machine, bytes, cores, disk, cpu);
    }

    /** Returns the hardware of one of so many executors on a machine, which share its disks. */
    public Hardware sharedBy(long executors) {
        return new Hardware(heap, machine, gpu, cores, disk / Math.max(1, executors), cpu);
    }

    /** Returns the hardware of one executor. */
    public static Hardware ofExecutor(JavaSparkContext spark) {
        return spark.isLocal()
                ? ofTask()
                : Transfers.collect(spark.parallelize(List.of(0), 1).map(any -> ofTask()))
                        .get(0)
                        .sharedBy(EveryExecutor.mostOnOneHost(spark));
    }

    private static Hardware ofTask() {
        return here(GpuSize.smallest(TaskGpus.usable()));
    }
}
