package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.Offload;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;

/** The memory rules for a text model, which has a KV cache and a head, and whose adapters share one frozen base. */
record TextMemoryRules(TextShape shape) implements MemoryRules {
    @Override
    public WeightMemory.Version version(WeightMemory weights) {
        return weights.isAdapted() ? weights.adapter() : weights.allWeights();
    }

    @Override
    public boolean usesKernels(Device device, Precision precision) {
        return device.usesKernels(precision);
    }

    @Override
    public double expanded(WeightMemory weights) {
        return weights.isAdapted() ? weights.expanded() : 0;
    }

    @Override
    public List<MemoryPart> generation(MemoryPlan plan, int slots, int tokens) {
        GpuMemory memory = plan.sizes().gpu(plan.computed());
        KvCache onGpu = memory.cache(slots, tokens, plan.engine().kvCacheMib());
        double cache = plan.device().isGpu() ? onGpu.bytes() : memory.cache().cache(slots, tokens);
        double working = SlotPlanner.workingBytes(
                shape, memory, onGpu, Math.min(tokens, plan.planned().longestPrompt()));
        boolean isLimited = plan.device().isGpu() && onGpu.wholeSlots() < slots;
        WeightMemory weights = plan.weights();
        return List.of(
                weights.isAdapted()
                        ? weights.decodingCopy(When.ALWAYS)
                        : weights.decodingCopy(When.GENERATION).sharedAs(""),
                new MemoryPart(
                        When.GENERATION,
                        MemoryPart.Owner.PROCESS,
                        "adapter's head packed for decoding",
                        weights.headDecodingCopy(),
                        ""),
                plan.ofRolloutLane(
                        "KV cache",
                        cache,
                        "%s %d slots of %,d tokens"
                                .formatted(isLimited ? "kv-cache-mib, for up to" : "at most:", slots, tokens)),
                plan.ofRolloutLane("prefill and sampling", plan.device().isGpu() ? working : 0, "at most"),
                plan.ofRolloutLane("expanded base weights", expanded(weights), "at most"));
    }

    @Override
    public List<MemoryPart> cpuMicroBatch(MemoryPlan plan) {
        ActivationMemory memory = plan.activationMemory();
        int chunk = usesKernels(plan.device(), plan.precision())
                ? Math.min(plan.engine().headChunkTokens(), ActivationMemory.KERNEL_HEAD_TOKENS)
                : plan.engine().headChunkTokens();
        return List.of(
                plan.layerActivations(
                        plan.activations() == Activations.KEPT ? "of all layers" : "layer inputs, plus one full layer"),
                plan.ofLane("outer layer's weights", (double) memory.widened(), "float32, one at a time"),
                plan.ofLane("head", (double) memory.head(chunk), "%,d tokens at once".formatted(chunk)));
    }

    @Override
    public long usableSlots(long completions) {
        return completions;
    }

    @Override
    public Optional<String> findError(Offload offload, ModelSpec model) {
        return offload == Offload.BASE && !(model.adapter() instanceof AdapterRecipe.Lora)
                ? Optional.of(
                        "base needs a frozen base model, but all weights of %s are trained (train a LoRA adapter, or offload only activations)"
                                .formatted(model.name()))
                : Optional.empty();
    }
}
