package org.waggle.driver.spark;

import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.apache.spark.SparkConf;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.host.natives.CudaDriver;

/** The GPU memory that a run is planned for, in bytes; 0 stands for no GPU. */
public final class GpuSize {
    /**
     * The Spark setting that overrides the GPU memory size. It is needed if the driver cannot see the GPU, or if the
     * run may use only part of the GPU.
     */
    public static final String SETTING = "spark.waggle.gpuMemory";

    /**
     * The bytes assumed for a cluster's GPUs if the setting is absent: the memory that an 80 GB A100 or H100 reports.
     */
    private static final long ASSUMED = 79L << 30;

    private static final Pattern SIZE = Pattern.compile("(?i)[1-9]\\d{0,6}[mg]b?");

    private GpuSize() {}

    /**
     * Returns the GPU memory according to the settings or, in local mode, the smallest requested GPU. Queries no
     * executor.
     */
    public static long fromSettings(SparkConf conf) {
        String requested = conf.get(TaskGpus.GPU_SETTING, "");
        if (requested.equals(Libtorch.NO_GPU)) {
            return 0;
        }
        if (SparkSessions.isOneProcess(conf)) {
            return stated(conf).orElseGet(() -> smallest(Libtorch.select(requested)));
        }
        return TaskGpus.each(conf) == 0 ? 0 : stated(conf).orElse(ASSUMED);
    }

    /** Returns whether {@link #fromSettings} is only an assumption. */
    public static boolean isAssumed(SparkConf conf) {
        return !SparkSessions.isOneProcess(conf) && stated(conf).isEmpty() && fromSettings(conf) > 0;
    }

    /** Returns the memory that the run may use: the GPU's {@code bytes}, capped by {@link #SETTING}. */
    public static long allowed(SparkConf conf, long bytes) {
        return Math.min(bytes, stated(conf).orElse(bytes));
    }

    /** Returns the memory of the local GPU with the given index, or 0 if the index is empty. */
    public static long of(OptionalInt gpu) {
        return gpu.isPresent() ? CudaDriver.gpus().get(gpu.getAsInt()).bytes() : 0;
    }

    /** Returns the memory of the smallest of these local GPUs, or 0 if there is none. */
    public static long smallest(List<Integer> gpus) {
        return gpus.stream().mapToLong(gpu -> of(OptionalInt.of(gpu))).min().orElse(0);
    }

    private static OptionalLong stated(SparkConf conf) {
        if (!conf.contains(SETTING)) {
            return OptionalLong.empty();
        }
        if (!SIZE.matcher(conf.get(SETTING)).matches()) {
            throw RunException.input(
                    "Invalid %s: %s (must be a size such as 24g or 22500m)", SETTING, conf.get(SETTING));
        }
        return OptionalLong.of(conf.getSizeAsBytes(SETTING));
    }
}
