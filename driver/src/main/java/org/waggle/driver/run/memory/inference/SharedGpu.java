package org.waggle.driver.run.memory.inference;

import java.util.OptionalInt;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.driver.run.memory.Hardware;
import org.waggle.driver.run.memory.estimate.ProcessGpus;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;

/**
 * The GPU that inference is planned for.
 *
 * @param bytes its memory; 0 for the CPU
 * @param allowedBytes how much of that may be used; see {@link GpuSize#SETTING}
 * @param tasks the most tasks that use it at once
 * @param index its index in this process; 0 for the CPU, or for an executor's GPU as the driver plans it
 */
public record SharedGpu(long bytes, long allowedBytes, int tasks, int index) {
    /** Returns the GPU of a command that computes in this process. */
    public static SharedGpu ofCommand(OptionalInt gpu, SparkConf conf) {
        return of(GpuSize.of(gpu), conf, 1, gpu.orElse(0));
    }

    /** Returns the GPU of the calling task, which shares it with the other tasks of its stage. */
    public static SharedGpu ofTask() {
        SparkEnv env = SparkEnv.get();
        TaskContext task = TaskContext.get();
        OptionalInt gpu = TaskGpus.ofTask();
        if (env == null || gpu.isEmpty()) {
            return ofCommand(gpu, new SparkConf());
        }
        return of(
                GpuSize.of(gpu),
                env.conf(),
                tasksAtOnce(env.conf(), task == null ? 1 : task.numPartitions()),
                gpu.getAsInt());
    }

    /** Returns the GPU of a session's executors, for stages of this many tasks. */
    public static SharedGpu ofExecutors(JavaSparkContext spark, int partitions) {
        SparkConf conf = spark.getConf();
        return GpuSize.fromSettings(conf) == 0
                ? of(0, conf, 1, 0)
                : of(Hardware.ofExecutor(spark).gpu(), conf, tasksAtOnce(conf, partitions), 0);
    }

    /**
     * Returns how many of a stage's tasks can share a GPU: one per core in local mode, else as many as Spark admits.
     */
    static int tasksAtOnce(SparkConf conf, int partitions) {
        int tasks = SparkSessions.isOneProcess(conf)
                ? ConfiguredCluster.of(conf).cores() / conf.getInt("spark.task.cpus", 1)
                : TaskGpus.tasksPerGpu(conf);
        return Math.max(
                1, Math.min(tasks, ProcessGpus.of(conf, PlacementRecipe.AUTO).mostOnOne(partitions)));
    }

    private static SharedGpu of(long bytes, SparkConf conf, int tasks, int index) {
        return new SharedGpu(bytes, GpuSize.allowed(conf, bytes), tasks, index);
    }
}
