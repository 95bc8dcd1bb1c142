package org.waggle.driver.spark;

import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.resource.ResourceInformation;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.UnusedGpu;
import org.waggle.executor.host.natives.CudaDriver;

/**
 * The GPUs of executors and tasks. On a cluster, Spark assigns them. In local mode, a stage's partitions take the GPUs
 * of {@code --gpu} in turn, so that a lane finds its weights on the same GPU in every step.
 */
public final class TaskGpus {
    /** The setting for the number of GPUs per executor. */
    public static final String AMOUNT = "spark.executor.resource.gpu.amount";

    /** The setting for the number of GPUs per task. */
    public static final String TASK_AMOUNT = "spark.task.resource.gpu.amount";

    /** The setting that holds the value of {@code --gpu}. */
    public static final String GPU_SETTING = "spark.waggle.gpu";

    /** The claim of the task or lane that this thread works for. It overrides that of the thread's own task. */
    private static final ThreadLocal<@Nullable Claim> INHERITED = new ThreadLocal<>();

    private static volatile String requestedByCommand = "";

    private TaskGpus() {}

    /**
     * What decides a thread's GPUs.
     *
     * @param addresses the assigned GPUs; in local mode empty, unless {@link #with} gave some
     * @param partition the task's partition, which chooses among the requested GPUs in local mode
     * @param span how many of them its models are divided among
     */
    private record Claim(List<String> addresses, int partition, int span) {
        static Claim current() {
            Claim inherited = INHERITED.get();
            if (inherited != null) {
                return inherited;
            }
            TaskContext task = TaskContext.get();
            if (task == null) {
                return new Claim(List.of(), 0, 1);
            }
            // Every task that computes on a GPU asks for it here.
            BrokenGpu.watch(task);
            ResourceInformation gpu = task.resourcesJMap().get("gpu");
            return new Claim(gpu == null ? List.of() : List.of(gpu.addresses()), task.partitionId(), 1);
        }

        <R> Callable<R> around(Callable<R> work) {
            return () -> {
                Claim before = INHERITED.get();
                INHERITED.set(this);
                try {
                    return work.call();
                } finally {
                    INHERITED.set(before);
                }
            };
        }
    }

    /** Records a command's {@code --gpu}, for the models that it loads without a session that has this setting. */
    public static void request(String gpu) {
        requestedByCommand = gpu;
    }

    /**
     * Selects the GPUs of a running session for its later jobs, as {@code --gpu} does for a command.
     *
     * @throws RunException if they are not available, or if the session's executors are other processes, which keep the
     *     value that the session started with
     */
    public static void select(SparkContext spark, String gpu) {
        if (spark.isLocal()) {
            Libtorch.select(gpu);
            // In local mode, tasks read this very object.
            spark.conf().set(GPU_SETTING, gpu);
        } else if (!gpu.equals(Libtorch.NO_GPU) || !gpu.equals(spark.conf().get(GPU_SETTING, ""))) {
            throw RunException.input(
                    "Invalid %s: %s (on a cluster, Spark assigns GPUs to executors: %s; only %s is valid, and only for a new session)",
                    Term.GPU.of(), gpu, AMOUNT, Libtorch.NO_GPU);
        }
    }

    /** Returns the maximum number of tasks that use one GPU at once. */
    public static int tasksPerGpu(SparkConf conf) {
        return SparkSessions.isOneProcess(conf)
                ? Integer.MAX_VALUE
                : Math.max(1, (int) (1 / conf.getDouble(TASK_AMOUNT, 1)));
    }

    /**
     * Wraps {@code work} so that it divides its models among the given GPUs, whether or not its thread has a Spark
     * task.
     */
    public static <R> Callable<R> with(List<Integer> gpus, Callable<R> work) {
        return new Claim(gpus.stream().map(String::valueOf).toList(), 0, Math.max(1, gpus.size())).around(work);
    }

    /** Runs work on the calling thread, which then divides its models among so many GPUs. */
    static <R> R spanning(int span, Supplier<R> work) {
        Claim own = Claim.current();
        Claim before = INHERITED.get();
        INHERITED.set(new Claim(own.addresses(), own.partition(), span));
        try {
            return work.get();
        } finally {
            INHERITED.set(before);
        }
    }

    /** Wraps {@code work} so that it uses the calling thread's GPUs on any other thread. */
    public static <R> Callable<R> inherited(Callable<R> work) {
        return Claim.current().around(work);
    }

    /** Returns the number of GPUs per executor. */
    public static int each(SparkConf conf) {
        return conf.getInt(AMOUNT, 0);
    }

    /** Returns the number of GPUs of each process that computes on any; at least 1. */
    public static int perProcess(SparkConf conf) {
        if (!SparkSessions.isOneProcess(conf)) {
            return Math.max(1, each(conf));
        }
        // A list is only counted, so that a run can be planned on a machine without these GPUs.
        String requested = conf.get(GPU_SETTING, "");
        return switch (requested) {
            case "", Libtorch.NO_GPU -> 1;
            case Libtorch.ALL_GPUS -> Libtorch.select(requested).size();
            default -> Libtorch.indices(requested).size();
        };
    }

    /**
     * Returns the current task's GPU: the lowest that Spark assigned or, in local mode and without a session, the
     * requested one whose turn it is.
     *
     * @return empty to use the CPU, including when libtorch cannot use the assigned GPU
     */
    public static OptionalInt ofTask() {
        return ofLane().stream().mapToInt(Integer::intValue).findFirst();
    }

    /** Returns the GPUs among which the calling thread divides its models, starting with {@link #ofTask}. */
    public static List<Integer> ofLane() {
        return ofLanes(1, Claim.current().span()).stream().findFirst().orElse(List.of());
    }

    /**
     * Returns the GPUs of each lane of the current task, to pass to {@link #with}. They repeat if there are too few for
     * all lanes.
     *
     * @param lanes the number of lanes per task of the stage
     * @param span the GPUs per lane
     * @return empty to use the CPU
     */
    public static List<List<Integer>> ofLanes(int lanes, int span) {
        // Spark lists a task's GPUs in any order, but a lane should find its parts where they were.
        List<Integer> usable =
                addresses().isEmpty() ? usable() : usable().stream().sorted().toList();
        if (usable.isEmpty()) {
            return List.of();
        }
        int each = Math.min(span, usable.size());
        long first = addresses().isEmpty() ? (long) Claim.current().partition() * lanes : 0;
        return LongStream.range(first, first + lanes)
                .mapToInt(lane -> (int) (lane % (usable.size() / each)) * each)
                .mapToObj(start -> usable.subList(start, start + each))
                .map(List::copyOf)
                .toList();
    }

    /** Returns the GPUs that the calling thread may use: those assigned to it or, in local mode, all requested ones. */
    public static List<Integer> usable() {
        SparkEnv env = SparkEnv.get();
        String requested = env == null ? requestedByCommand : env.conf().get(GPU_SETTING, requestedByCommand);
        if (requested.equals(Libtorch.NO_GPU)) {
            return List.of();
        }
        if (addresses().isEmpty() && (env == null || SparkSessions.isOneProcess(env.conf()))) {
            return Libtorch.select(requested);
        }
        List<Integer> given = addresses().stream().map(Integer::valueOf).toList();
        if (!given.isEmpty() && Collections.max(given) < Libtorch.loaded().gpus()) {
            return given;
        }
        if (!given.isEmpty()
                || (env != null && each(env.conf()) == 0 && !CudaDriver.gpus().isEmpty())) {
            UnusedGpu.warnOnce(TaskGpus::whyUnused);
        }
        return List.of();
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
                        .formatted(String.join(", ", addresses()), visible);
    }

    /** Returns the addresses of the GPUs that Spark or {@link #with} assigned to the calling thread; may be empty. */
    public static List<String> addresses() {
        return Claim.current().addresses();
    }
}
