package org.waggle.driver.run.memory.estimate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.ActivationReuse.Extent;

/**
 * What a model on a CPU keeps of its rollouts' activations (docs/internals/decisions/numerics.md), and the memory that
 * this takes.
 */
record RolloutReuse(MemoryPlan plan, Extent extent) {
    /** Returns what each phase keeps, by name; phases that would gain nothing are absent. */
    Map<String, ActivationReuse> byPhase() {
        Map<String, ActivationReuse> kept = new LinkedHashMap<>();
        if (plan.activationMemory().reused(extent) > 0 && suitsTheRecipe()) {
            plan.recipe().phases().stream()
                    .filter(RolloutReuse::trainsOnItsOwnRollouts)
                    .forEach(phase -> kept.put(phase.name(), new ActivationReuse(extent, tokens(phase))));
        }
        return kept;
    }

    List<MemoryPart> parts() {
        int tokens = byPhase().values().stream()
                .mapToInt(ActivationReuse::tokens)
                .max()
                .orElse(0);
        return List.of(new MemoryPart(
                When.ALWAYS,
                Owner.PROCESS,
                "activations of rollouts",
                (double) tokens * plan.activationMemory().reused(extent),
                "at most: %,d tokens, %s".formatted(tokens, extent == Extent.ALL ? "of all layers" : "layer inputs")));
    }

    /** The adapters of a swarm are closed in turn, and the length of an episode's observations is unknown. */
    private boolean suitsTheRecipe() {
        Recipe recipe = plan.recipe();
        boolean takesTurns = recipe.allNodes().size() > 1 && plan.weights().isAdapted();
        return !(recipe.rollouts() instanceof RolloutsRecipe.Vllm) && !takesTurns && !recipe.hasEnvironment();
    }

    /**
     * A step's second update has other weights than its rollouts had. Values and hidden states are also read after a
     * completion's last token, which generation never feeds.
     */
    private static boolean trainsOnItsOwnRollouts(PhaseRecipe phase) {
        return phase.trains()
                && !phase.replays()
                && phase.sampling().isPresent()
                && phase.completionsPerStep() > 0
                && phase.updatesPerStep() == 1
                && phase.objective().values() == 0
                && !phase.objective().readsHiddenStates();
    }

    private int tokens(PhaseRecipe phase) {
        PlannedModel model = plan.planned();
        long completion = model.spec()
                .modality()
                .withinContext(phase.sampling().orElseThrow().maxTokens());
        long tokens = (long) phase.problemsPerStep() * model.longestPrompt() + phase.completionsPerStep() * completion;
        return (int) Math.min(Integer.MAX_VALUE, tokens);
    }
}
