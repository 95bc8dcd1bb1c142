package org.waggle.driver.stage;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.UnusedGpu;
import org.waggle.executor.natives.CudaDriver;

/** Detects the GPU, if any, that Spark tasks use. */
public final class GpuStage {
    private static final String HINT = "hint: ";
    private static final String ON_CPUS = "computes on CPUs, without the GPU";

    private GpuStage() {}

    /**
     * Returns a line naming the GPU in use, and a hint for each reason why a GPU goes unused. Returns the empty string
     * if there is no GPU.
     */
    public static String onExecutor(RunContext context) {
        SparkConf conf = context.spark().getConf();
        boolean oneProcess = SparkSessions.isOneProcess(conf);
        boolean isAssigned = !oneProcess && TaskGpus.each(conf) > 0;
        if (oneProcess && CudaDriver.gpus().isEmpty()) {
            return "";
        }
        if (conf.get(TaskGpus.GPU_SETTING, "").equals(Libtorch.NO_GPU)) {
            return oneProcess || isAssigned ? ON_CPUS : "";
        }
        if (isAssigned && !conf.contains(TaskGpus.TASK_AMOUNT)) {
            return "hint: the executors have GPUs, but Spark assigns none to tasks; falling back to the CPU (start the session with %s=1)"
                    .formatted(TaskGpus.TASK_AMOUNT);
        }
        context.describe("GPU self-test");
        if (isAssigned) {
            // One executor without the libraries slows down every step.
            return summary(EveryExecutor.runOnEach(context.spark(), GpuStage::onCluster));
        }
        return context.spark()
                .parallelize(List.of(0), 1)
                .map(any -> oneProcess ? inOneProcess() : onCluster())
                .first();
    }

    private static String inOneProcess() {
        OptionalInt gpu = TaskGpus.ofTask();
        // This process has already logged the reason.
        return gpu.isPresent()
                ? "computes on GPU %d: %s".formatted(gpu.getAsInt(), name(gpu.getAsInt()))
                : "hint: %s (%s)".formatted(ON_CPUS, UnusedGpu.remedy());
    }

    private static String onCluster() {
        OptionalInt gpu = TaskGpus.ofTask();
        if (gpu.isPresent()) {
            return "computes on GPU %d of an executor: %s".formatted(gpu.getAsInt(), name(gpu.getAsInt()));
        }
        return TaskGpus.addresses().isEmpty() && CudaDriver.gpus().isEmpty() ? "" : HINT + TaskGpus.whyUnused();
    }

    private static String name(int gpu) {
        return CudaDriver.gpus().get(gpu).describe();
    }

    /** Names the first GPU in use, and gives each distinct hint once, with the first executor that it concerns. */
    static String summary(List<Answer<String>> answers) {
        Map<String, List<String>> hints = answers.stream()
                .filter(answer -> answer.value().startsWith(HINT))
                .collect(groupingBy(Answer::value, LinkedHashMap::new, mapping(Answer::displayName, toList())));
        Stream<String> used = answers.stream()
                .map(Answer::value)
                .filter(line -> !line.isEmpty() && !hints.containsKey(line))
                .limit(1);
        Stream<String> unused = hints.entrySet().stream()
                .map(hint -> "%s, on %s%s"
                        .formatted(
                                hint.getKey(),
                                hint.getValue().get(0),
                                hint.getValue().size() == 1
                                        ? ""
                                        : " and %d more"
                                                .formatted(hint.getValue().size() - 1)));
        return Stream.concat(used, unused).collect(joining("\n"));
    }
}
