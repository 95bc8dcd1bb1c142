package org.waggle.driver.train.phase;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.SparkConf;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.driver.train.context.RunContext;

/** Finds the settings of a phase that do not work with rollouts from inference servers. */
public record ServerLimits(Reinforcement phase, RolloutsRecipe rollouts) {
    /**
     * Returns an error message for each phase setting that is incompatible with inference servers or with
     * {@code rollouts.staleness}.
     */
    List<String> contradictions() {
        List<String> found = new ArrayList<>();
        if (phase.sampling().isEmpty() || !(rollouts instanceof RolloutsRecipe.Vllm)) {
            return found;
        }
        if (phase.sampler().needsDecodingSession()) {
            found.add(
                    phase.invalid(
                            "sampler",
                            "it controls decoding token by token, which a vLLM server does not allow (use the plain sampler, or rollouts: local)"));
        }
        if (rollouts.staleness() > 0 && phase.sampler().settings().excludesTokens()) {
            found.add(
                    phase.invalid(
                            "sampler",
                            "top-k, top-p, min-p, min-tokens or temperature 0 (must be unset with rollouts.staleness 1: servers return only filtered log-probabilities, and the trainer no longer has the weights that sampled)"));
        }
        if (rollouts.staleness() > 0 && phase.allocator().usesGradientNorms(0)) {
            found.add(
                    phase.invalid(
                            "allocator",
                            "it needs gradient norms during sampling, while the trainer is updating its weights (use another allocator, or rollouts.staleness 0)"));
        }
        return found;
    }

    /** Returns a hint if lanes that wait for servers leave too few task slots for training; else an empty string. */
    public static String slotsHint(RunContext context) {
        SparkConf conf = context.spark().getConf();
        int slots = context.spark().defaultParallelism() / conf.getInt("spark.task.cpus", 1);
        int lanes = context.engine().lanes();
        int rolloutLanes = context.engine().rolloutLanes();
        if (context.recipe().rollouts().staleness() == 0
                || conf.getBoolean("spark.dynamicAllocation.enabled", false)
                || slots >= lanes + rolloutLanes) {
            return "";
        }
        return "sampling and training cannot fully overlap: engine.lanes (%d) and engine.rollout-lanes (%d) need %d task slots, but Spark has %d; add cores or use fewer lanes"
                .formatted(lanes, rolloutLanes, lanes + rolloutLanes, slots);
    }
}
