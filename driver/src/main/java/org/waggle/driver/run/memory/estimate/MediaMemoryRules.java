package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Offload;
import org.waggle.executor.model.policy.MediaShape;
import org.waggle.executor.model.policy.ModelSpec;

/** The memory rules for a media model, which keeps all its weights and activations on the device. */
record MediaMemoryRules(MediaShape shape) implements MemoryRules {
    @Override
    public WeightMemory.Version version(WeightMemory weights) {
        // A policy with an adapter copies its base.
        return weights.allWeights();
    }

    @Override
    public boolean usesKernels(Device device, Precision precision) {
        return false;
    }

    @Override
    public double expanded(WeightMemory weights) {
        return 0;
    }

    @Override
    public List<MemoryPart> generation(MemoryPlan plan, int slots, int tokens) {
        double bytes = plan.sizes().decoding(plan.computed()).cache(slots, tokens);
        return List.of(plan.ofRolloutLane("activations", bytes, "at most: %d slots".formatted(slots)));
    }

    @Override
    public List<MemoryPart> cpuMicroBatch(MemoryPlan plan) {
        return List.of(plan.layerActivations("of all layers"));
    }

    @Override
    public long usableSlots(long completions) {
        // One completion can use several.
        return Integer.MAX_VALUE;
    }

    @Override
    public Optional<String> findError(Offload offload, ModelSpec model) {
        return offload.movesActivations()
                ? Optional.of("%s is a diffusion model, which cannot be offloaded (must be auto or none)"
                        .formatted(model.name()))
                : Optional.empty();
    }
}
