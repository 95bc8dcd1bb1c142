package org.waggle.driver.run.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.waggle.common.data.Choice;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.driver.run.memory.estimate.Device;
import org.waggle.driver.run.memory.estimate.ProcessGpus;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.memory.estimate.SlotRange;
import org.waggle.driver.spark.OnlyProcess;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.model.policy.SlotPlanner;

/**
 * Chooses settings that fit a GPU. They depend on its total memory, never on what happens to be free.
 *
 * @param bytes the GPU's memory
 * @param lanes the maximum number of lanes that share the GPU
 * @param mayHoldState whether the training state stays on the GPUs if it fits
 */
public record GpuFit(long bytes, int lanes, boolean mayHoldState) {
    /**
     * The fraction of GPU memory that a plan may use. The rest is for the CUDA context, kernel workspaces and
     * fragmentation.
     */
    public static final double USABLE = 0.9;

    private static final int MIN_MICRO_BATCH_TOKENS = 1024;
    private static final String KV_CACHE = "kv-cache-mib";

    /** Returns the fit for a session's GPUs, which have so many bytes each. */
    public static GpuFit of(long bytes, SparkConf conf, EngineRecipe engine) {
        // An executor names all its GPUs only to a task that reserves them.
        boolean knowsGpus = engine.placement() != PlacementRecipe.PLAIN || TaskGpus.each(conf) <= 1;
        boolean isOneProcess = SparkSessions.runsTasksOnce(conf) || (OnlyProcess.isExecutor(conf) && knowsGpus);
        boolean mayHoldState = isOneProcess && engine.gradientTransport() == GradientTransport.FLOAT32;
        return new GpuFit(bytes, TaskGpus.tasksPerGpu(conf), mayHoldState);
    }

    /**
     * Returns engine settings with which the run fits the GPUs. It chooses, in this order, the GPUs per lane, the
     * micro-batch size, the generation batch size ({@code slots}) and the KV cache. Changes only the settings in
     * {@code open}, which the recipe leaves unset.
     */
    public EngineRecipe engine(RunMemory run, Set<Choice> open) {
        SlotRange slots = open.contains(Choice.SLOTS)
                ? SlotRange.of(run)
                : new SlotRange(run.engine().slots(), run.engine().slots());
        RunMemory training = fewestGpus(run.withEngine("slots", slots.min()), open);
        RunMemory fitted = open.contains(Choice.SLOTS) ? withSlots(training, slots) : training;
        return fitted.withEngine("offload", run.engine().offload()).engine();
    }

    /**
     * Takes the first span with which everything fits, or else the gradients. Failing that, it takes the one that needs
     * the least memory, as long as the run would not be refused anyway.
     */
    private RunMemory fewestGpus(RunMemory run, Set<Choice> open) {
        List<RunMemory> tried = new ArrayList<>();
        for (RunMemory span : spans(run, open)) {
            RunMemory training = withMicroBatch(span, open);
            // Dividing a LoRA base costs less time than uploading it for each micro-batch.
            if (excess(training) == 0 && training.engine().offload() != Offload.BASE) {
                return training;
            }
            tried.add(training);
        }
        Stream<RunMemory> whole = tried.stream().filter(each -> excess(each) == 0);
        Stream<RunMemory> gradients = tried.stream()
                .filter(each -> each.need(Device.GPU).ofGradients().gpuBytes(lanes) <= USABLE * bytes);
        return Stream.concat(whole, gradients)
                .findFirst()
                .or(() -> tried.stream()
                        .filter(each -> each.need(Device.GPU).gpuFixedBytes() <= bytes)
                        .min(Comparator.comparingDouble(
                                each -> each.need(Device.GPU).gpuBytes(lanes))))
                .orElse(tried.get(0));
    }

    /** Returns the run with each possible number of GPUs per lane. Only divisors leave no GPU idle. */
    private static List<RunMemory> spans(RunMemory run, Set<Choice> open) {
        ProcessGpus gpus = run.gpus();
        Stream<RunMemory> wider = IntStream.rangeClosed(2, open.contains(Choice.GPUS_PER_LANE) ? gpus.widest() : 1)
                .filter(span -> gpus.count() % span == 0)
                .mapToObj(span -> run.withEngine("gpus-per-lane", span))
                .filter(RunMemory::isValid);
        return Stream.concat(Stream.of(run), wider)
                .map(each -> withMatchingLanes(each, open))
                .toList();
    }

    /** Lowers automatic lanes, which were counted with one for each GPU. */
    private static RunMemory withMatchingLanes(RunMemory run, Set<Choice> open) {
        EngineRecipe engine = run.engine();
        int each = run.gpus().lanes(engine);
        int lanes = open.contains(Choice.LANES) ? engine.lanes() / run.gpus().count() * each : engine.lanes();
        int perTask =
                open.contains(Choice.LANES_PER_TASK) ? Math.min(engine.lanesPerTask(), each) : engine.lanesPerTask();
        return run.withEngine("lanes", Math.max(1, lanes)).withEngine("lanes-per-task", perTask);
    }

    /** Returns the run with the largest micro-batches and the least offloading that fit. */
    RunMemory withMicroBatch(RunMemory run, Set<Choice> open) {
        List<Integer> sizes = open.contains(Choice.MICRO_BATCH)
                ? Stream.iterate(
                                run.engine().microBatchTokens(),
                                tokens -> tokens
                                        >= Math.min(
                                                MIN_MICRO_BATCH_TOKENS,
                                                run.engine().microBatchTokens()),
                                tokens -> tokens / 2)
                        .toList()
                : List.of(run.engine().microBatchTokens());
        List<RunMemory> offloads = offloads(run);
        // Smaller micro-batches cost less time than uploading the base for each of them. They also keep the GPUs of a
        // divided model busier, which would offload the activations of many.
        boolean isDivided = run.gpus().span(run.engine()) > 1;
        return best(sizes.stream()
                .flatMap(tokens -> offloads.stream().map(each -> each.withEngine("micro-batch-tokens", tokens)))
                .sorted(Comparator.comparingInt(each -> lateness(each.engine().offload(), isDivided)))
                .toList());
    }

    private static int lateness(Offload offload, boolean isDivided) {
        return offload == Offload.BASE ? 2 : isDivided && offload == Offload.ACTIVATIONS ? 1 : 0;
    }

    /**
     * Takes the most slots that fit with a lean KV cache, and gives that cache the remaining memory, unless the user
     * has set its size. The training state comes first if it fits, since it would otherwise be updated on the host.
     */
    private RunMemory withSlots(RunMemory fewest, SlotRange range) {
        Device device = mayHoldState && excess(fewest, Device.GPU_WITH_STATE) == 0 ? Device.GPU_WITH_STATE : Device.GPU;
        double least = excess(fewest, device);
        int given = fewest.engine().kvCacheMib();
        ToIntFunction<RunMemory> lean = run -> given > 0 ? given : run.kvCacheMib(cache -> cache.leanMib(range.min()));
        BiPredicate<RunMemory, Integer> fits = (run, mib) -> excess(run.withEngine(KV_CACHE, mib), device) <= least;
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
        return excess(run, Device.GPU);
    }

    private double excess(RunMemory run, Device device) {
        return run.need(device).excess(need -> need.gpuBytes(lanes), USABLE * bytes);
    }
}
