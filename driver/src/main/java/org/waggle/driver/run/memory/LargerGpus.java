package org.waggle.driver.run.memory;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Choice;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.driver.run.memory.estimate.Device;
import org.waggle.driver.run.memory.estimate.ProcessGpus;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.memory.estimate.SlotRange;

/** Finds the machines on which a run would fit with the default settings for lanes, slots and micro-batches. */
record LargerGpus(RunMemory run) {
    private static final List<Integer> COUNTS = List.of(1, 2, 4, 8);

    /** Common GPUs, by their advertised GB and the GiB that CUDA reports. */
    private static final List<Size> SIZES =
            List.of(new Size(24, 22), new Size(40, 39), new Size(48, 44), new Size(80, 79), new Size(141, 139));

    private record Size(int advertised, long gibibytes) {}

    /** Returns advice such as {@code it fits a machine with 1 GPU of 80 GB or 2 GPUs of 40 GB}. */
    String advice() {
        List<String> own = machines(run);
        List<String> served = run.recipe().rollouts() instanceof RolloutsRecipe.Vllm
                ? List.of()
                : machines(Remedy.withServers(run)).stream()
                        .filter(machine -> !own.contains(machine))
                        .toList();
        List<String> ways = new ArrayList<>();
        if (!own.isEmpty()) {
            ways.add("it fits a machine with " + String.join(" or ", own));
        }
        if (!served.isEmpty()) {
            ways.add("with vLLM servers for its rollouts, it fits a machine with " + String.join(" or ", served));
        }
        return ways.isEmpty() ? "it does not fit even 8 GPUs of 141 GB" : String.join("; ", ways);
    }

    /** Returns the smallest size for each number of GPUs, unless fewer of that size would do. */
    private static List<String> machines(RunMemory run) {
        List<String> machines = new ArrayList<>();
        List<Size> smaller = SIZES;
        for (int count : COUNTS) {
            RunMemory lean = inOneLane(run, count);
            Optional<Size> least = smaller.stream()
                    .filter(size -> lean.isValid() && fits(lean, size))
                    .findFirst();
            if (least.isPresent()) {
                machines.add("%d %s of %d GB"
                        .formatted(
                                count, count == 1 ? "GPU" : "GPUs", least.get().advertised()));
                smaller = SIZES.subList(0, SIZES.indexOf(least.get()));
            }
        }
        return machines;
    }

    private static RunMemory inOneLane(RunMemory run, int gpus) {
        return run.on(new ProcessGpus(gpus, true, gpus))
                .withEngine("gpus-per-lane", gpus)
                .withEngine("lanes", 1)
                .withEngine("rollout-lanes", gpus)
                .withEngine("slots", SlotRange.of(run).min());
    }

    private static boolean fits(RunMemory run, Size size) {
        GpuFit fit = new GpuFit(size.gibibytes() << 30, 1, false);
        RunMemory fitted = fit.withMicroBatch(run, EnumSet.of(Choice.MICRO_BATCH));
        return fitted.need(Device.GPU).gpuBytes(1) <= GpuFit.USABLE * fit.bytes();
    }
}
