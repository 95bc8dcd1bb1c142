package org.waggle.driver.run.memory.estimate;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.executor.engine.Activations;

/**
 * The memory of a reference that is a model of its own, such as a teacher.
 *
 * @param plan that of the policy which is compared with it
 */
record ReferenceFootprint(BaseModel base, MemoryPlan plan) {
    private static final String NAME = "reference: ";

    /**
     * Returns its weights, which stay loaded, and its forward pass over a micro-batch. Distillation also scores
     * held-out completions with both models, in the lanes that sampled them.
     */
    List<MemoryPart> parts() {
        WeightMemory weights = new WeightMemory(base, plan.precision(), Offload.NONE, plan.device());
        List<MemoryPart> parts = new ArrayList<>();
        weights.forInference().forEach(part -> parts.add(part.named(NAME + part.what())));
        double pass = pass(base) + weights.expanded();
        parts.add(plan.ofLane(NAME + "forward pass", pass, "at most"));
        if (plan.recipe().phases().stream().anyMatch(PhaseRecipe::distillsItsSamples)) {
            parts.add(plan.ofRolloutLane(
                    NAME + "validation", pass + pass(plan.planned().base()), "at most"));
        }
        return parts;
    }

    private double pass(BaseModel model) {
        if (plan.device().isGpu()) {
            return (double) model.sizes()
                    .gpu(plan.precision())
                    .training(
                            Activations.RECOMPUTED,
                            plan.gpuMicroBatchTokens(),
                            plan.engine().headChunkTokens());
        }
        return (double) model.spec()
                .shape()
                .activationMemory(plan.precision(), plan.device().cpu().orElseThrow())
                .layers(Activations.RECOMPUTED, plan.engine().microBatchTokens());
    }
}
