package org.waggle.driver.run.memory;

import static org.waggle.driver.run.memory.estimate.MemoryPart.gibibytes;
import static org.waggle.driver.run.memory.estimate.MemoryPart.mebibytes;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.run.memory.estimate.MemoryNeed;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;

/** Compares a run's plan with an executor's memory, for {@code check}, {@code doctor} and {@code train}. */
public record MemoryCheck(PlacedRun run) {
    private static final double MEBIBYTE = 1 << 20;

    /**
     * The result of checking host or GPU memory.
     *
     * @param found describes the required and the available memory
     * @param advice empty if the run fits
     */
    public record Result(String found, String advice) {
        /** Returns a warning if the run does not fit. */
        public Optional<Warning> hint() {
            return advice.isEmpty()
                    ? Optional.empty()
                    : Optional.of(WarningKind.MEMORY_SHORTAGE.of(
                            "memory may run out: the run %s; %s".formatted(found, advice)));
        }
    }

    /** Compares host memory, and then device memory if there is a GPU. */
    public List<Result> results() {
        return Stream.concat(Stream.of(host()), gpu().stream()).toList();
    }

    private Result host() {
        MemoryNeed need = run.need();
        double heap = run.hardware().heap();
        HostRoom room = new HostRoom(run.conf(), run.hardware());
        double offHeap = room.limit(heapBytes(need));
        String found = "needs %,.0f MiB of heap (has %,.0f) and %,.0f MiB off-heap (has %,.0f)"
                .formatted(
                        heapBytes(need) / MEBIBYTE, heap / MEBIBYTE, offHeapBytes(need) / MEBIBYTE, offHeap / MEBIBYTE);
        String moreHeap = SparkSessions.isOneProcess(run.conf())
                ? "raise the heap with %s or spark.driver.memory".formatted(Term.HEAP.of())
                : "raise spark.executor.memory, or add executors";
        String moreOffHeap =
                room.isInContainer() ? "raise spark.executor.memoryOverhead" : "use a machine with more memory";
        return new Result(
                found,
                joined(Stream.concat(
                        advice(this::heapBytes, heap, () -> moreHeap),
                        advice(this::offHeapBytes, offHeap, () -> moreOffHeap))));
    }

    Optional<Result> gpu() {
        if (!run.device().isGpu()) {
            return Optional.empty();
        }
        String each = run.gpus().count() == 1
                ? ""
                : " on each of %d GPUs".formatted(run.gpus().count());
        String found = "needs up to %s GiB of GPU memory%s (has %s, of which %s are usable)"
                .formatted(
                        gibibytes(gpuBytes(run.need())), each, gibibytes((double) run.gpuBytes()), gibibytes(usable()));
        return Optional.of(new Result(found, joined(advice(this::gpuBytes, usable(), this::largerGpus))));
    }

    /**
     * Rejects a run whose weights and gradients alone exceed the GPU's memory. The other estimates are upper bounds, so
     * exceeding the memory with them only causes a warning.
     *
     * @throws RunException of kind {@link FailureKind#RESOURCE}
     */
    public void requireGpu() {
        requireGpu("weights", MemoryNeed::gpuWeightBytes);
        requireGpu("weights and gradients", MemoryNeed::gpuFixedBytes);
    }

    private void requireGpu(String what, ToDoubleFunction<MemoryNeed> bytes) {
        double needed = bytes.applyAsDouble(run.need());
        if (needed > run.hardware().gpu()) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot run %s: its %s need %s GiB of GPU memory, the GPU has %s (%s)"
                            .formatted(
                                    run.recipe().name(),
                                    what,
                                    gibibytes(needed),
                                    gibibytes((double) run.hardware().gpu()),
                                    joined(advice(bytes, usable(), this::largerGpus))));
        }
    }

    /**
     * Refuses a run whose host memory exceeds this machine's.
     *
     * @throws RunException of kind {@link FailureKind#RESOURCE}
     */
    public void requireMachine() {
        ToDoubleFunction<MemoryNeed> bytes = need -> stateBytes(need) + offHeapBytes(need) + HostRoom.PROCESS_BYTES;
        double room = run.hardware().machine();
        int nodes = run.recipe().allNodes().size();
        String advice = joined(advice(
                bytes,
                room,
                () -> (nodes > 1 ? "use fewer nodes" : "use a smaller model") + ", or a cluster with --master"));
        if (!advice.isEmpty()) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot run %s here: %s %s of host memory, this machine has %s (%s)"
                            .formatted(
                                    run.recipe().name(),
                                    nodes > 1 ? nodes + " nodes need" : "it needs",
                                    mebibytes(bytes.applyAsDouble(run.need())),
                                    mebibytes(room),
                                    advice));
        }
    }

    /**
     * Rejects a run that exceeds this JVM's maximum heap, as can happen in a Spark session that Waggle did not start.
     *
     * @throws RunException of kind {@link FailureKind#RESOURCE}
     */
    public void requireHeap() {
        double need = stateBytes(run.need());
        double room = run.hardware().heap();
        if (need > room) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot run %s in this session: it needs %s of heap, the driver has %s (start the session with a larger spark.driver.memory)"
                            .formatted(run.recipe().name(), mebibytes(need), mebibytes(room)));
        }
    }

    /**
     * Returns the recipe changes that would reduce a memory shortfall, followed by the {@code hardware} advice. Returns
     * nothing if the run fits within {@code limit} bytes.
     */
    private Stream<String> advice(ToDoubleFunction<MemoryNeed> bytes, double limit, Supplier<String> hardware) {
        double excess = run.need().excess(bytes, limit);
        if (excess == 0) {
            return Stream.empty();
        }
        Stream<String> remedies = Stream.of(Remedy.values())
                .filter(remedy -> remedy.isPossibleFor(run))
                .filter(remedy -> run.after(remedy)
                        .filter(changed -> changed.need().excess(bytes, limit) <= (1 - remedy.leastSaving()) * excess)
                        .isPresent())
                .map(Remedy::text);
        return Stream.concat(remedies, Stream.of(hardware.get()));
    }

    private String largerGpus() {
        boolean isNarrow = run.gpus().widest() < run.gpus().count();
        return "use a GPU with more memory, or several: " + new LargerGpus(run.given()).advice()
                + (isNarrow ? "; here a lane spans at most the GPUs of %s".formatted(TaskGpus.TASK_AMOUNT) : "");
    }

    private static String joined(Stream<String> advice) {
        return advice.distinct().collect(Collectors.joining("; "));
    }

    private double heapBytes(MemoryNeed need) {
        return run.onExecutor(need).heapBytes();
    }

    /** Refusals rest on this part of the heap alone, since the reduce's part is only an upper bound. */
    private double stateBytes(MemoryNeed need) {
        return run.onExecutor(need).stateBytes();
    }

    private double offHeapBytes(MemoryNeed need) {
        return need.offHeapBytes(run.lanes());
    }

    private double gpuBytes(MemoryNeed need) {
        return need.gpuBytes(run.lanes());
    }

    private double usable() {
        return GpuFit.USABLE * run.gpuBytes();
    }
}
