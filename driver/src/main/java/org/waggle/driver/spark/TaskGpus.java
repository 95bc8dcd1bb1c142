package org.waggle.driver.spark;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.resource.ResourceInformation;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.UnusedGpu;
import org.waggle.executor.natives.CudaDriver;

/** The GPUs that Spark assigns to executors and tasks. */
public final class TaskGpus {
    /** The setting for the number of GPUs per executor. */
    public static final String AMOUNT = "spark.executor.resource.gpu.amount";

    /** The setting for the number of GPUs per task. */
    public static final String TASK_AMOUNT = "spark.task.resource.gpu.amount";

    /** The setting that holds the value of {@code --gpu}. */
    public static final String GPU_SETTING = "spark.waggle.gpu";

    /** The GPUs of the task that a helper thread works for. */
    private static final ThreadLocal<List<String>> INHERITED = ThreadLocal.withInitial(List::of);

    private static volatile String requestedByCommand = "";

    private TaskGpus() {}

    /** Records a command's {@code --gpu}, for the models that it loads without a session that has this setting. */
    public static void request(String gpu) {
        requestedByCommand = gpu;
    }

    /** Returns the maximum number of tasks that use one GPU at once. */
    public static int tasksPerGpu(SparkConf conf) {
        return SparkSessions.isOneProcess(conf)
                ? Integer.MAX_VALUE
                : Math.max(1, (int) (1 / conf.getDouble(TASK_AMOUNT, 1)));
    }

    /** Wraps {@code work} so that {@link #addresses} returns the given GPUs even on a thread that has no Spark task. */
    public static <R> Callable<R> with(List<String> addresses, Callable<R> work) {
        return () -> {
            List<String> before = INHERITED.get();
            INHERITED.set(addresses);
            try {
                return work.call();
            } finally {
                INHERITED.set(before);
            }
        };
    }

    /** Returns the number of GPUs per executor. */
    public static int each(SparkConf conf) {
        return conf.getInt(AMOUNT, 0);
    }

    /**
     * Returns the current task's GPU: the one that Spark assigned or, in local mode and without a session, the one
     * requested.
     *
     * @return empty to use the CPU, including when libtorch cannot use the assigned GPU
     */
    public static OptionalInt ofTask() {
        SparkEnv env = SparkEnv.get();
        if (env == null) {
            return Libtorch.gpu(requestedByCommand);
        }
        SparkConf conf = env.conf();
        String requested = conf.get(GPU_SETTING, requestedByCommand);
        if (SparkSessions.isOneProcess(conf)) {
            return Libtorch.gpu(requested);
        }
        if (requested.equals(Libtorch.NO_GPU)) {
            return OptionalInt.empty();
        }
        List<String> given = addresses();
        if (!given.isEmpty()
                && Integer.parseInt(given.get(0)) < Libtorch.loaded().gpus()) {
            return OptionalInt.of(Integer.parseInt(given.get(0)));
        }
        if (!given.isEmpty() || (each(conf) == 0 && !CudaDriver.gpus().isEmpty())) {
            UnusedGpu.warnOnce(TaskGpus::whyUnused);
        }
        return OptionalInt.empty();
    }

    /** On an executor that has a GPU but whose task cannot use it, returns the reason and the remedy. */
    public static String whyUnused() {
        int visible = Libtorch.loaded().gpus();
        if (addresses().isEmpty()) {
            return "a GPU is present, but Spark assigns it to no task; falling back to the CPU (%sset %s=1 and a discovery script, or pass --gpu none; see docs/deploy/gpu.md#multi-gpu-training)"
                    .formatted(visible == 0 ? UnusedGpu.remedy() + " and " : "", AMOUNT);
        }
        return visible == 0
                ? UnusedGpu.message()
                : "Spark assigns GPU %s, but CUDA sees only %d; falling back to the CPU (the discovery script must list CUDA's indices)"
                        .formatted(addresses().get(0), visible);
    }

    /** Returns the addresses of the current task's GPUs; empty outside a task, or if it has none. */
    public static List<String> addresses() {
        TaskContext task = TaskContext.get();
        ResourceInformation gpu = task == null ? null : task.resourcesJMap().get("gpu");
        return gpu == null ? INHERITED.get() : List.of(gpu.addresses());
    }
}
