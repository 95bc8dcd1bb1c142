package org.waggle.driver.train.stage.device;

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
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.IdleGpus;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.UnusedGpu;
import org.waggle.executor.host.natives.CudaDriver;

/** Detects the GPUs, if any, that Spark tasks use. */
public final class GpuStage {
    private static final String ON_CPUS = "computes on CPUs, without the GPU";

    private GpuStage() {}

    /** What a process computes on. */
    enum Device {
        GPU,
        /** The CPU, because there is no GPU or the user wants none. */
        CPU,
        /** The CPU, although a GPU was expected. */
        FALLBACK
    }

    /** A sentence about one process's device; empty if it has no GPU. */
    record Use(String text, Device device) implements Serializable {
        static final Use NONE = new Use("", Device.CPU);

        void report(Log log) {
            if (device == Device.FALLBACK) {
                log.warn(WarningKind.GPU_UNUSED.of(text));
            } else if (!text.isEmpty()) {
                log.accept(text);
            }
        }
    }

    /** Names the GPUs in use, and warns of each reason why a GPU goes unused. Says nothing if there is no GPU. */
    public static void report(RunContext context, Log log) {
        List<Use> uses = uses(context);
        uses.forEach(use -> use.report(log));
        if (uses.stream().anyMatch(use -> use.device() == Device.GPU)) {
            log.note(IdleGpus.explain(
                    context.spark().getConf(),
                    CudaDriver.gpus().size(),
                    context.lanes().count() * context.span()));
        }
    }

    private static List<Use> uses(RunContext context) {
        SparkConf conf = context.spark().getConf();
        boolean oneProcess = SparkSessions.isOneProcess(conf);
        boolean isAssigned = !oneProcess && TaskGpus.each(conf) > 0;
        if (oneProcess && CudaDriver.gpus().isEmpty()) {
            return List.of();
        }
        if (conf.get(TaskGpus.GPU_SETTING, "").equals(Libtorch.NO_GPU)) {
            return oneProcess || isAssigned ? List.of(new Use(ON_CPUS, Device.CPU)) : List.of();
        }
        if (isAssigned && !conf.contains(TaskGpus.TASK_AMOUNT)) {
            return List.of(new Use(
                    "the executors have GPUs, but Spark assigns none to tasks; falling back to the CPU (start the session with %s=1)"
                            .formatted(TaskGpus.TASK_AMOUNT),
                    Device.FALLBACK));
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
            return new Use("%s (%s)".formatted(ON_CPUS, UnusedGpu.remedy()), Device.FALLBACK);
        }
        return new Use(
                "computes on %s %s: %s"
                        .formatted(
                                gpus.size() == 1 ? "GPU" : "GPUs",
                                gpus.stream().map(String::valueOf).collect(joining(", ")),
                                gpus.stream().map(GpuStage::name).distinct().collect(joining("; "))),
                Device.GPU);
    }

    private static Use onCluster() {
        OptionalInt gpu = TaskGpus.ofTask();
        int each = TaskGpus.each(SparkEnv.get().conf());
        if (gpu.isPresent() && each > CudaDriver.gpus().size()) {
            return new Use(
                    "Spark assigns %d GPUs, but CUDA sees only %d; some lanes fall back to the CPU (the discovery script must list CUDA's indices)"
                            .formatted(each, CudaDriver.gpus().size()),
                    Device.FALLBACK);
        }
        if (gpu.isPresent()) {
            String which = each > 1 ? each + " GPUs" : "GPU " + gpu.getAsInt();
            return new Use("computes on %s of an executor: %s".formatted(which, name(gpu.getAsInt())), Device.GPU);
        }
        return TaskGpus.addresses().isEmpty() && CudaDriver.gpus().isEmpty()
                ? Use.NONE
                : new Use(TaskGpus.whyUnused(), Device.FALLBACK);
    }

    private static String name(int gpu) {
        return CudaDriver.gpus().get(gpu).describe();
    }

    /** Names the first GPU in use, and gives each distinct warning once, with the first executor that it concerns. */
    static List<Use> summary(List<Answer<Use>> answers) {
        Stream<Use> used = answers.stream()
                .map(Answer::value)
                .filter(use -> use.device() == Device.GPU)
                .limit(1);
        Map<Use, List<String>> executors = answers.stream()
                .filter(answer -> answer.value().device() == Device.FALLBACK)
                .collect(groupingBy(Answer::value, LinkedHashMap::new, mapping(Answer::displayName, toList())));
        Stream<Use> unused = executors.entrySet().stream()
                .map(reason -> new Use(
                        "%s, on %s".formatted(reason.getKey().text(), ShortList.of(reason.getValue(), 1)),
                        Device.FALLBACK));
        return Stream.concat(used, unused).toList();
    }
}
