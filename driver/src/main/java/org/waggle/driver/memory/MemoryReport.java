package org.waggle.driver.memory;

import static org.waggle.driver.memory.MemoryPart.mebibytes;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.SparkSessions;

/** The lines about memory that {@code check} and {@code train} print. */
public record MemoryReport(PlacedRun run) {
    private static final double GIBIBYTE = 1 << 30;

    /**
     * Returns the memory plan's text lines for one trained model, given the indices of the recipe part and the swarm
     * node.
     */
    public List<String> model(int part, int node) {
        return run.plan(part, node).lines();
    }

    /** Returns the memory plan of the reward models, LLM judges and other scoring models. */
    public List<String> judges(JudgePlan judges) {
        return judges.lines(run.device());
    }

    /** Formats one executor's total heap, off-heap and GPU memory for all models. */
    public String total() {
        MemoryNeed need = run.need();
        String host = "%s of heap, %s off-heap"
                .formatted(mebibytes(need.heapBytes(run.executors())), mebibytes(need.offHeapBytes(run.lanes())));
        return run.device().isGpu()
                ? "%s in host memory; %s on a GPU".formatted(host, mebibytes(need.gpuBytes(run.lanes())))
                : host;
    }

    /** Returns lines that describe where the run keeps its state and weights, according to Spark's settings. */
    public List<String> placement() {
        List<String> lines = new ArrayList<>();
        lines.add(
                SparkSessions.isOneProcess(run.conf())
                        ? "state         %s (keeping it on the GPU requires float32 gradients and %.1f GiB of GPU memory)"
                                .formatted(
                                        run.device() == Device.GPU_WITH_STATE ? "on the GPU" : "in host memory",
                                        run.gpuBytesForState() / GIBIBYTE)
                        : "executors     each of %d needs %s".formatted(run.executors(), total()));
        new MemoryCheck(run).gpu().ifPresent(gpu -> {
            lines.add("offload       " + offload());
            lines.add("GPU           " + gpu.found());
            if (GpuSize.isAssumed(run.conf())) {
                lines.add(
                        "hint          the GPU's size is assumed, whereas train asks an executor; state it as in --conf %s=24g"
                                .formatted(GpuSize.SETTING));
            }
            gpu.hint().ifPresent(hint -> lines.add("hint          " + hint));
        });
        return lines;
    }

    /** Returns the lines to print before the first step; nothing on CPUs with enough memory. */
    public List<String> atStart() {
        MemoryCheck check = new MemoryCheck(run);
        return Stream.concat(
                        check.gpu().stream().map(gpu -> "%s; offload: %s".formatted(gpu.found(), offload())),
                        check.results().stream()
                                .flatMap(result -> result.hint().stream())
                                .map(hint -> "hint: " + hint))
                .toList();
    }

    private String offload() {
        return switch (run.recipe().engine().offload()) {
            case AUTO, NONE -> "none (weights and activations stay on the GPU)";
            case ACTIVATIONS -> "activations (checkpointed layer inputs are in host memory)";
            case BASE ->
                "base (the base model and checkpointed layer inputs are in host memory; any generation runs on vLLM servers)";
        };
    }
}
