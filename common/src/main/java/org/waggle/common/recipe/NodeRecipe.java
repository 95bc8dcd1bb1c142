package org.waggle.common.recipe;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;

/**
 * One policy of a swarm. Omitted keys are inherited from the recipe; see {@code NodeInheritance}.
 *
 * @param model name of its model
 * @param seed seed of its training data
 * @param task source of its training problems
 * @param rewards its reward channels
 * @param optimizers optimizer settings by phase name
 * @param frozenIn phases in which it samples but is not trained
 * @param drawsFrom nodes whose groups it may train on; empty for all
 */
@Doc("One policy in a swarm. All keys are optional and inherit from the recipe.")
public record NodeRecipe(
        @Doc("Name of an entry in models. Defaults to the first phase's model.")
        String model,

        @Doc("Seed of the node's training data. Defaults to the recipe's seed plus the node's zero-based index.")
        long seed,

        @Doc("Training data. Defaults to the recipe's task, whose held-out set evaluates all nodes.")
        Task task,

        @Doc("Reward functions by name. Defaults to the recipe's rewards.")
        Map<String, Reward> rewards,

        @Doc("Optimizer overrides by phase name. Omitted keys inherit from the phase.")
        Map<String, OptimizerRecipe> optimizers,

        @Doc("Phases in which the node generates but is not trained. Defaults to [].")
        List<String> frozenIn,

        @Doc("Nodes whose groups this node may train on. The default, [], means all others.")
        List<String> drawsFrom)
        implements Serializable {
    public NodeRecipe {
        rewards = new TreeMap<>(rewards);
        optimizers = new TreeMap<>(optimizers);
        frozenIn = List.copyOf(frozenIn);
        drawsFrom = List.copyOf(drawsFrom);
    }

    /** Returns whether this node is trained in a phase. */
    public boolean trains(PhaseRecipe phase) {
        return !frozenIn.contains(phase.name());
    }

    /** Returns this node's optimizer settings for a phase. */
    public OptimizerRecipe optimizer(PhaseRecipe phase) {
        return optimizers.getOrDefault(phase.name(), phase.optimizer());
    }

    /** Returns a copy that keeps per-phase settings only for the given phases. */
    NodeRecipe only(Set<String> phases) {
        Map<String, OptimizerRecipe> fewer = new TreeMap<>(optimizers);
        fewer.keySet().retainAll(phases);
        return new NodeRecipe(
                model,
                seed,
                task,
                rewards,
                fewer,
                frozenIn.stream().filter(phases::contains).toList(),
                drawsFrom);
    }

    /** The same node with another task. */
    NodeRecipe withTask(Task other) {
        return new NodeRecipe(model, seed, other, rewards, optimizers, frozenIn, drawsFrom);
    }
}
