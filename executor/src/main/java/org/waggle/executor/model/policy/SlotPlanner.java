package org.waggle.executor.model.policy;

import java.io.Serializable;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.prompt.image.ProblemImages;

/**
 * Chooses how many sequences are generated at once: the most that fit a task's share of the GPU. The choice depends on
 * the GPU's total memory, never on what happens to be free. A run makes it once, and stores it as {@code engine.slots};
 * everything else makes it for each session, from the lengths at hand.
 *
 * @param min the slots that get their full length even if they may not fit, since the sizes are upper bounds
 * @param precision the type of the model's weights and KV cache
 * @param cacheMib the limit on the KV cache that a run has stored; 0 to choose one with the slots
 */
public record SlotPlanner(int min, int max, Precision precision, GpuShare share, int cacheMib) implements Serializable {
    /** The value of a {@code slots} setting that leaves the choice to the planner. */
    public static final int AUTO = 0;

    /** A batch is padded to a multiple of this many rows, so fewer slots save nothing. */
    public static final int STEP = 4;

    /** The most slots that the planner chooses. */
    public static final int MAX_SLOTS = 256;

    /** The tokens of all slots on a CPU. Long completions get fewer slots, or their KV cache would fill the host. */
    private static final int CPU_TOKENS = 64 * 1536;

    /**
     * What is generated. On CPUs only this and the lengths decide the slots, so that results do not depend on the
     * machine.
     */
    public enum Workload {
        /** Completions or episodes. */
        TEXTS(32),
        /** Single turns for the rows of a table. */
        ROWS(64),
        /** The outputs of a diffusion model. */
        MEDIA(16);

        private final int cpuSlots;

        Workload(int cpuSlots) {
            this.cpuSlots = cpuSlots;
        }

        /** Returns the slots on a CPU. */
        public int cpuSlots() {
            return cpuSlots;
        }
    }

    /**
     * What a session has to generate.
     *
     * @param sequences the most that could be generated at once
     * @param promptTokens length of the longest prompt
     * @param tokens length of the longest prompt plus completion
     */
    public record Demand(int sequences, int promptTokens, int tokens) {}

    /** The sizes of a session, and the GPU memory that it takes. */
    private record Plan(int slots, int cacheMib, long bytes) {}

    /** Creates a planner that also chooses the size of the KV cache. */
    public SlotPlanner(int min, int max, Precision precision, GpuShare share) {
        this(min, max, precision, share, 0);
    }

    /** Returns a planner that takes the slots and the KV cache of a run. */
    public static SlotPlanner fixed(EngineRecipe engine) {
        return new SlotPlanner(engine.slots(), engine.slots(), engine.precision(), GpuShare.NONE, engine.kvCacheMib());
    }

    /** Returns a planner that always takes this many slots, for work whose memory is already planned. */
    public static SlotPlanner fixed(int slots) {
        return new SlotPlanner(slots, slots, Precision.FLOAT32, GpuShare.NONE);
    }

    /**
     * Returns the planner of a task.
     *
     * @param setting the user's number of slots, or {@link #AUTO}
     */
    public static SlotPlanner of(int setting, Workload workload, Precision precision, GpuShare share) {
        if (setting != AUTO) {
            return new SlotPlanner(setting, setting, precision, share);
        }
        return share.equals(GpuShare.NONE)
                ? new SlotPlanner(STEP, workload.cpuSlots(), Precision.FLOAT32, GpuShare.NONE)
                : new SlotPlanner(STEP, MAX_SLOTS, precision, share);
    }

    /**
     * Returns a user's setting after validating it.
     *
     * @param name the setting's name in the user's interface
     */
    public static int validated(String name, int setting) {
        Check.that(setting >= AUTO, name, setting, "must be >= 1, or 0 to choose automatically");
        return setting;
    }

    /** Returns this planner for a sampler that cannot work with fewer slots. */
    public SlotPlanner atLeast(int slots) {
        return new SlotPlanner(Math.max(min, slots), Math.max(max, slots), precision, share, cacheMib);
    }

    /** Returns the slots of a session; at least 1. */
    public int slots(ModelShape shape, Demand demand) {
        return plan(shape, demand, 0).slots();
    }

    /** Takes the most slots that fit with a lean KV cache, and gives that cache the remaining memory. */
    private Plan plan(ModelShape shape, Demand demand, long otherBytes) {
        // Each slot takes memory, used or not.
        int useful = Math.max(1, Math.min(max, demand.sequences()));
        if (share.equals(GpuShare.NONE)) {
            return new Plan(Math.min(useful, Math.max(min, CPU_TOKENS / Math.max(1, demand.tokens()))), cacheMib, 0);
        }
        GpuMemory memory = shape.gpuMemory(precision);
        IntFunction<KvCache> unlimited = count -> memory.cache(count, demand.tokens(), 0);
        BiFunction<Integer, Integer, Plan> plan = (count, mib) -> {
            KvCache cache = memory.cache(count, demand.tokens(), mib);
            return new Plan(
                    count, mib, cache.bytes() + workingBytes(shape, memory, cache, demand.promptTokens()) + otherBytes);
        };
        int slots = largest(
                Math.min(min, useful),
                useful,
                count -> fits(plan.apply(count, unlimited.apply(count).leanMib(min))));
        KvCache cache = unlimited.apply(slots);
        return plan.apply(
                slots, KvCache.fittingMib(cache.leanMib(min), cache.fullMib(), mib -> fits(plan.apply(slots, mib))));
    }

    private boolean fits(Plan plan) {
        return plan.bytes() <= share.taskBytes();
    }

    /** Calls a function with the slots of a session without a KV cache, while the task has the GPU memory for it. */
    public <R> R withSlots(ModelShape shape, Demand demand, IntFunction<R> work) {
        return inTurn(plan(shape, demand, 0), plan -> work.apply(plan.slots()));
    }

    private <R> R inTurn(Plan plan, Function<Plan, R> work) {
        return share.inTurn(plan.bytes(), () -> work.apply(plan));
    }

    /** Calls a function with a decoding session that can read the requests' images, and closes the session. */
    public <R> R decode(
            OpenPolicy policy, List<Sampler.Request> requests, Demand demand, Function<DecodingSession, R> work) {
        // No share is planned with a tower, since only the requests tell whether one is loaded.
        boolean loadsTower = !share.equals(GpuShare.NONE)
                && requests.stream().map(Sampler.Request::problem).anyMatch(ProblemImages::any);
        long tower =
                loadsTower ? ImageTower.gpuBytes(policy.prompts().processor().vision(), precision) : 0;
        return inTurn(plan(policy.spec().shape(), demand, tower), plan -> {
            DecodingSpec spec = new DecodingSpec(
                    policy.tokenizer(), plan.slots(), demand.tokens(), plan.cacheMib() * KvCache.MIB, policy.rules());
            try (DecodingSession session = policy.policy().session(spec)) {
                return work.apply(ImageSession.of(policy, session, requests));
            }
        });
    }

    /**
     * Returns an upper bound on the GPU bytes of a session besides its cache, given the length of its longest prompt.
     */
    public static long workingBytes(ModelShape shape, GpuMemory memory, KvCache cache, int promptTokens) {
        if (shape instanceof MediaShape) {
            return 0;
        }
        // Counted even without the extension, because a run keeps its slots if that is installed later.
        long graphs = cache.memory().isStatic() ? memory.graphPool(cache) : 0;
        return memory.decoding(cache, promptTokens) + graphs;
    }

    /**
     * Returns the largest count up to {@code max} that fits, but at least {@code min}. If a count fits, all smaller
     * ones must fit too.
     */
    public static int largest(int min, int max, IntPredicate fits) {
        int low = min;
        int high = max;
        while (low < high) {
            int middle = Math.min(high, Padding.rows(low + (high - low) / 2 + 1));
            if (fits.test(middle)) {
                low = middle;
            } else {
                high = Padding.rows(middle) - STEP;
            }
        }
        return low;
    }
}
