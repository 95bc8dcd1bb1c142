package org.waggle.driver.memory;

import java.util.List;
import java.util.Optional;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.DecodingPrecision;
import org.waggle.common.recipe.Offload;
import org.waggle.driver.memory.MemoryPart.When;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.policy.SlotPlanner;

/** The memory rules for a text model, which has a KV cache and a head, and whose adapters share one frozen base. */
record TextMemoryRules(TextShape shape) implements MemoryRules {
    @Override
    public WeightMemory.Version version(WeightMemory weights) {
        return weights.isAdapted() ? weights.adapter() : weights.allWeights();
    }

    @Override
    public double expanded(WeightMemory weights, Activations activations) {
        return weights.isAdapted() ? weights.expanded(activations) : 0;
    }

    @Override
    public List<MemoryPart> generation(MemoryPlan plan, int slots, int tokens) {
        GpuMemory memory = plan.sizes().gpu(plan.precision());
        double cache = memory.cache().cache(slots, tokens);
        double working = SlotPlanner.workingBytes(
                shape,
                memory,
                new SlotPlanner.Demand(slots, Math.min(tokens, plan.planned().longestPrompt()), tokens));
        WeightMemory weights = plan.weights();
        DecodingPrecision type = plan.engine().decodingWeights();
        return List.of(
                weights.isAdapted()
                        ? weights.decodingCopy(When.ALWAYS, type)
                        : weights.decodingCopy(When.GENERATION, type).sharedAs(""),
                plan.ofRolloutLane("KV cache", cache, "at most: %d slots of %,d tokens".formatted(slots, tokens)),
                plan.ofRolloutLane("prefill and sampling", plan.device().isGpu() ? working : 0, "at most"),
                plan.ofRolloutLane("expanded base weights", expanded(weights, Activations.RECOMPUTED), "at most"));
    }

    @Override
    public List<MemoryPart> cpuMicroBatch(MemoryPlan plan) {
        ActivationMemory memory = shape.activationMemory(plan.precision());
        int chunk = plan.engine().headChunkTokens();
        return List.of(
                plan.layerActivations(
                        memory,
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
