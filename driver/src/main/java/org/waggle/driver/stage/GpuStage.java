package org.waggle.driver.stage;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.waggle.common.failure.ShortList;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.SetupWarning;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.UnusedGpu;
import org.waggle.executor.natives.CudaDriver;

/** Detects the GPU, if any, that Spark tasks use. */
public final class GpuStage {
    private static final String ON_CPUS = "computes on CPUs, without the GPU";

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

    /** Names the GPU in use, and warns of each reason why a GPU goes unused. Says nothing if there is no GPU. */
    public static void report(RunContext context, Log log) {
        uses(context).forEach(use -> use.report(log));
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
        OptionalInt gpu = TaskGpus.ofTask();
        // This process has already logged the reason.
        return gpu.isPresent()
                ? new Use("computes on GPU %d: %s".formatted(gpu.getAsInt(), name(gpu.getAsInt())), false)
                : new Use("%s (%s)".formatted(ON_CPUS, UnusedGpu.remedy()), true);
    }

    private static Use onCluster() {
        OptionalInt gpu = TaskGpus.ofTask();
        if (gpu.isPresent()) {
            return new Use(
                    "computes on GPU %d of an executor: %s".formatted(gpu.getAsInt(), name(gpu.getAsInt())), false);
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
