package org.waggle.driver.run.memory.estimate;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.learn.gradient.Pipeline;
import org.waggle.executor.rollout.inference.InferenceModel;

/**
 * The memory of a reference that is a model of its own, such as a teacher.
 *
 * @param plan that of the policy which is compared with it
 */
record ReferenceFootprint(BaseModel base, MemoryPlan plan) {
    private static final String NAME = "reference: ";

    /**
     * Returns its weights, which stay loaded, and its forward pass over a micro-batch. Distillation also scores
     * held-out completions with both models, in the lanes that sampled them unless the models are divided.
     */
    List<MemoryPart> parts() {
        BaseModel own = plan.place().share(base);
        WeightMemory weights = new WeightMemory(own, plan.precision(), Offload.NONE, plan.device());
        List<MemoryPart> parts = new ArrayList<>();
        plan.place().held(weights.forInference()).forEach(part -> parts.add(part.named(NAME + part.what())));
        double pass = pass(own) + weights.expanded();
        parts.add(plan.ofLane(NAME + "forward pass", plan.device().isGpu() ? besidePolicy(pass) : pass, "at most"));
        if (plan.recipe().phases().stream().anyMatch(PhaseRecipe::distillsItsSamples)
                && !plan.place().isDivided()) {
            parts.add(plan.ofRolloutLane(
                    NAME + "validation", pass + pass(plan.planned().base()), "at most"));
        }
        return parts;
    }

    /**
     * Returns what a pass adds on a GPU, where it never runs at the same time as the policy's. Only a teacher's final
     * hidden states outlast it.
     */
    private double besidePolicy(double pass) {
        long tokens = plan.gpuMicroBatchTokens();
        GpuMemory policy = plan.share().base().sizes().gpu(plan.precision());
        boolean teaches = plan.recipe().phases().stream()
                .anyMatch(phase -> phase.divergence().isPresent());
        double states = (double) Pipeline.depth(plan.place().span())
                * tokens
                * base.spec().text().hidden()
                * plan.precision().bytes();
        return (teaches ? states : 0)
                + Math.max(0, pass - policy.temporary(tokens, plan.engine().headChunkTokens()));
    }

    private double pass(BaseModel model) {
        if (plan.device().isGpu()) {
            // A reference is opened for inference, with its own chunks of logits.
            int chunk = Math.max(plan.engine().headChunkTokens(), InferenceModel.HEAD_CHUNK_TOKENS);
            return (double) model.sizes().gpu(plan.precision()).scoring(plan.gpuMicroBatchTokens(), chunk);
        }
        return (double) model.spec()
                .shape()
                .activationMemory(plan.precision(), plan.device().cpu().orElseThrow())
                .layers(Activations.RECOMPUTED, plan.engine().microBatchTokens());
    }
}
