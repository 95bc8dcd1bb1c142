package org.waggle.driver.stage;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.waggle.common.failure.ShortList;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.SetupWarning;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.UnusedGpu;
import org.waggle.executor.natives.CudaDriver;

/** Detects the GPUs, if any, that Spark tasks use. */
public final class GpuStage {
    private static final String ON_CPUS = "computes on CPUs, without the GPU";
    private static final String CORES = "spark.executor.cores";

    private GpuStage() {}

    /** A sentence about one process's device; empty if it has no GPU. */
    record Use(String text, boolean isWarning) implements Serializable {
        static final Use NONE = new Use("", false);

        void report(Log log) {
            if (isWarning) {
                log.warn(SetupWarning.GPU_UNUSED.of(text));
            } else if (!text.isEmpty()) {
                log.accept(text);
            }
        }
    }

    /** Names the GPUs in use, and warns of each reason why a GPU goes unused. Says nothing if there is no GPU. */
    public static void report(RunContext context, Log log) {
        List<Use> uses = uses(context);
        uses.forEach(use -> use.report(log));
        if (uses.stream().anyMatch(use -> !use.isWarning() && !use.text().equals(ON_CPUS) && !use.equals(Use.NONE))) {
            log.note(idleGpus(
                    context.spark().getConf(),
                    CudaDriver.gpus().size(),
                    context.lanes().count()));
        }
    }

    /**
     * Returns why a run that computes on GPUs leaves some of a process's idle, with the remedy; empty if it does not.
     *
     * @param visible the number of GPUs that the driver sees
     * @param lanes the gradient lanes of all nodes
     */
    static String idleGpus(SparkConf conf, int visible, int lanes) {
        boolean oneProcess = SparkSessions.isOneProcess(conf);
        if (oneProcess && visible > 1 && conf.get(TaskGpus.GPU_SETTING, "").isEmpty()) {
            return "%d GPUs are visible; to use them all, pass --gpu all, or call waggle.session(gpu=\"all\") in Python"
                    .formatted(visible);
        }
        int gpus = TaskGpus.perProcess(conf);
        if (oneProcess && lanes < gpus) {
            return "only %d of the %d GPUs can compute gradients, one for each lane (a new run without engine.lanes uses all)"
                    .formatted(lanes, gpus);
        }
        int cpus = conf.getInt("spark.task.cpus", 1);
        int tasks = ConfiguredCluster.of(conf).cores() / cpus;
        if (oneProcess && tasks < gpus) {
            return "only %d of the %d GPUs can compute at a time, one for each task slot (use the master local[%d])"
                    .formatted(tasks, gpus, gpus * cpus);
        }
        return !oneProcess && conf.contains(CORES) && tasks < gpus
                ? "only %d of an executor's %d GPUs can run tasks at a time (set %s to at least %d)"
                        .formatted(tasks, gpus, CORES, gpus * cpus)
                : "";
    }

    private static List<Use> uses(RunContext context) {
        SparkConf conf = context.spark().getConf();
        boolean oneProcess = SparkSessions.isOneProcess(conf);
        boolean isAssigned = !oneProcess && TaskGpus.each(conf) > 0;
        if (oneProcess && CudaDriver.gpus().isEmpty()) {
            return List.of();
        }
        if (conf.get(TaskGpus.GPU_SETTING, "").equals(Libtorch.NO_GPU)) {
            return oneProcess || isAssigned ? List.of(new Use(ON_CPUS, false)) : List.of();
        }
        if (isAssigned && !conf.contains(TaskGpus.TASK_AMOUNT)) {
            return List.of(new Use(
                    "the executors have GPUs, but Spark assigns none to tasks; falling back to the CPU (start the session with %s=1)"
                            .formatted(TaskGpus.TASK_AMOUNT),
                    true));
        }
        context.describe("GPU self-test");
        if (isAssigned) {
            // One executor without the libraries slows down every step.
            return summary(EveryExecutor.runOnEach(context.spark(), GpuStage::onCluster));
        }
        return Transfers.collect(
                context.spark().parallelize(List.of(0), 1).map(any -> oneProcess ? inOneProcess() : onCluster()));
    }

    private static Use inOneProcess() {
        List<Integer> gpus = TaskGpus.usable();
        if (gpus.isEmpty()) {
            // This process has already logged the reason.
            return new Use("%s (%s)".formatted(ON_CPUS, UnusedGpu.remedy()), true);
        }
        return new Use(
                "computes on %s %s: %s"
                        .formatted(
                                gpus.size() == 1 ? "GPU" : "GPUs",
                                gpus.stream().map(String::valueOf).collect(joining(", ")),
                                gpus.stream().map(GpuStage::name).distinct().collect(joining("; "))),
                false);
    }

    private static Use onCluster() {
        OptionalInt gpu = TaskGpus.ofTask();
        int each = TaskGpus.each(SparkEnv.get().conf());
        if (gpu.isPresent() && each > CudaDriver.gpus().size()) {
            return new Use(
                    "Spark assigns %d GPUs, but CUDA sees only %d; some lanes fall back to the CPU (the discovery script must list CUDA's indices)"
                            .formatted(each, CudaDriver.gpus().size()),
                    true);
        }
        if (gpu.isPresent()) {
            String which = each > 1 ? each + " GPUs" : "GPU " + gpu.getAsInt();
            return new Use("computes on %s of an executor: %s".formatted(which, name(gpu.getAsInt())), false);
        }
        return TaskGpus.addresses().isEmpty() && CudaDriver.gpus().isEmpty()
                ? Use.NONE
                : new Use(TaskGpus.whyUnused(), true);
    }

    private static String name(int gpu) {
        return CudaDriver.gpus().get(gpu).describe();
    }

    /** Names the first GPU in use, and gives each distinct warning once, with the first executor that it concerns. */
    static List<Use> summary(List<Answer<Use>> answers) {
        Stream<Use> used = answers.stream()
                .map(Answer::value)
                .filter(use -> !use.isWarning() && !use.equals(Use.NONE))
                .limit(1);
        Map<Use, List<String>> executors = answers.stream()
                .filter(answer -> answer.value().isWarning())
                .collect(groupingBy(Answer::value, LinkedHashMap::new, mapping(Answer::displayName, toList())));
        Stream<Use> unused = executors.entrySet().stream()
                .map(reason -> new Use(
                        "%s, on %s".formatted(reason.getKey().text(), ShortList.of(reason.getValue(), 1)), true));
        return Stream.concat(used, unused).toList();
    }
}
