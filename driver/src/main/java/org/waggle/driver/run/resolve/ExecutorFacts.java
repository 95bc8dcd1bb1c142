package org.waggle.driver.run.resolve;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.resolve.ResolutionContext.Cluster;
import org.waggle.driver.run.memory.Hardware;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.RunningCluster;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.host.natives.CudaDriver;

/** What resolving a recipe can find out about the executors. Asking may start Spark. */
final class ExecutorFacts {
    private final Supplier<Cluster> size;
    private final LongSupplier gpuBytes;
    private final BooleanSupplier multipliesBfloat16;
    private @Nullable Cluster known;

    private ExecutorFacts(Supplier<Cluster> size, LongSupplier gpuBytes, BooleanSupplier multipliesBfloat16) {
        this.size = size;
        this.gpuBytes = gpuBytes;
        this.multipliesBfloat16 = multipliesBfloat16;
    }

    /** Returns facts that ask no executor. */
    static ExecutorFacts configured(SparkConf settings, LongSupplier gpuBytes) {
        return new ExecutorFacts(() -> ConfiguredCluster.of(settings), gpuBytes, () -> true);
    }

    /** Returns facts that ask a cluster what its settings leave open. */
    static ExecutorFacts asking(SparkConf settings, Supplier<RunningCluster> running) {
        return new ExecutorFacts(
                () -> ConfiguredCluster.isAssumed(settings) ? running.get().size() : ConfiguredCluster.of(settings),
                () -> Hardware.ofExecutor(running.get().spark()).gpu(),
                () -> multipliesBfloat16(running.get().spark()));
    }

    private static boolean multipliesBfloat16(JavaSparkContext spark) {
        return Transfers.collect(
                        spark.parallelize(List.of(0), 1).map(any -> CudaDriver.multiplyBfloat16(TaskGpus.usable())))
                .get(0);
    }

    /** Returns the cluster's size. It is found once, so that all keys follow the same size. */
    Cluster size() {
        if (known == null) {
            known = size.get();
        }
        return known;
    }

    /** Returns the bytes of an executor's GPU, or 0 if they are unknown. */
    long gpuBytes() {
        return gpuBytes.getAsLong();
    }

    /** See {@link RunResolutionContext#gpuPrecision}. */
    Optional<Precision> gpuPrecision(SparkConf settings) {
        if (GpuSize.fromSettings(settings) == 0) {
            return Optional.empty();
        }
        // A stated size may describe GPUs that are not there.
        boolean multiplies = settings.contains(GpuSize.SETTING)
                || (GpuSize.isAssumed(settings)
                        ? multipliesBfloat16.getAsBoolean()
                        : CudaDriver.multiplyBfloat16(Libtorch.select(settings.get(TaskGpus.GPU_SETTING, ""))));
        return Optional.of(multiplies ? Precision.BFLOAT16 : Precision.FLOAT32);
    }
}
