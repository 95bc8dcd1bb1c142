package org.waggle.driver.run.memory;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.waggle.common.data.Choice;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Offload;
import org.waggle.driver.run.memory.estimate.Device;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.memory.estimate.SlotRange;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.policy.SlotPlanner;

/**
 * Chooses settings that fit a GPU. They depend on its total memory, never on what happens to be free.
 *
 * @param bytes the GPU's memory
 * @param lanes the maximum number of lanes that share the GPU
 */
public record GpuFit(long bytes, int lanes) {
    /**
     * The fraction of GPU memory that a plan may use. The rest is for the CUDA context, kernel workspaces and
     * fragmentation.
     */
    public static final double USABLE = 0.9;

    private static final int MIN_MICRO_BATCH_TOKENS = 1024;
    private static final String KV_CACHE = "kv-cache-mib";

    /**
     * Returns the engine settings with the generation batch size ({@code slots}), the KV cache and the micro-batch size
     * lowered to fit the GPU. Changes only the settings in {@code open}, which the recipe leaves unset.
     */
    public EngineRecipe engine(RunMemory run, Set<Choice> open) {
        SlotRange slots = open.contains(Choice.SLOTS)
                ? SlotRange.of(run)
                : new SlotRange(run.engine().slots(), run.engine().slots());
        List<Integer> sizes = open.contains(Choice.MICRO_BATCH)
                ? Stream.iterate(
                                run.engine().microBatchTokens(),
                                tokens -> tokens >= MIN_MICRO_BATCH_TOKENS,
                                tokens -> tokens / 2)
                        .toList()
                : List.of(run.engine().microBatchTokens());
        List<RunMemory> offloads = offloads(run.withEngine("slots", slots.min()));
        // Smaller micro-batches cost less time than uploading the base for each of them.
        RunMemory training = best(sizes.stream()
                .flatMap(tokens -> offloads.stream().map(each -> each.withEngine("micro-batch-tokens", tokens)))
                .sorted(Comparator.comparing(each -> each.engine().offload() == Offload.BASE))
                .toList());
        RunMemory fitted = open.contains(Choice.SLOTS) ? withSlots(training, slots) : training;
        return fitted.withEngine("offload", run.engine().offload()).engine();
    }

    /**
     * Takes the most slots that fit with a lean KV cache, and gives that cache the remaining memory, unless the user
     * has set its size.
     */
    private RunMemory withSlots(RunMemory fewest, SlotRange range) {
        double least = excess(fewest);
        int given = fewest.engine().kvCacheMib();
        ToIntFunction<RunMemory> lean = run -> given > 0 ? given : run.kvCacheMib(cache -> cache.leanMib(range.min()));
        BiPredicate<RunMemory, Integer> fits = (run, mib) -> excess(run.withEngine(KV_CACHE, mib)) <= least;
        RunMemory most = fewest.withEngine("slots", SlotPlanner.largest(range.min(), range.max(), count -> {
            RunMemory run = fewest.withEngine("slots", count);
            return fits.test(run, lean.applyAsInt(run));
        }));
        return given > 0
                ? most
                : most.withEngine(
                        KV_CACHE,
                        KvCache.fittingMib(
                                lean.applyAsInt(most), most.kvCacheMib(KvCache::fullMib), mib -> fits.test(most, mib)));
    }

    /** Resolves {@code offload: auto} to the least offloading with which the run fits. */
    RunMemory offloaded(RunMemory run) {
        return best(offloads(run));
    }

    private static List<RunMemory> offloads(RunMemory run) {
        if (run.engine().offload() != Offload.AUTO) {
            return List.of(run);
        }
        Stream<RunMemory> possible = Stream.of(Offload.ACTIVATIONS, Offload.BASE)
                .filter(any -> run.engine().gradientCheckpointing().recomputes())
                .map(offload -> run.withEngine("offload", offload))
                .filter(RunMemory::isValid);
        return Stream.concat(Stream.of(run.withEngine("offload", Offload.NONE)), possible)
                .toList();
    }

    /** Returns the first candidate that fits in GPU memory or, if none does, the first that exceeds it by the least. */
    private RunMemory best(List<RunMemory> candidates) {
        RunMemory best = candidates.get(0);
        double min = Double.MAX_VALUE;
        for (int i = 0; i < candidates.size() && min > 0; i++) {
            double excess = excess(candidates.get(i));
            if (excess < min) {
                min = excess;
                best = candidates.get(i);
            }
        }
        return best;
    }

    private double excess(RunMemory run) {
        return run.need(Device.GPU).excess(need -> need.gpuBytes(lanes), USABLE * bytes);
    }
}
