package org.waggle.common.recipe;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;

/** One phase of a run: which model it trains, on what, with which components. */
public interface PhaseRecipe extends Component {
    /** The value of {@link #steps} until a run has derived it from {@link #passes}. */
    int BY_PASSES = -1;

    /** Name of the phase in metrics and progress. */
    String name();

    /** Name of the model that it trains. */
    String model();

    /** Where its training problems come from; {@link RecipeTask} where a phase says nothing else. */
    default Task task() {
        return new RecipeTask();
    }

    /** Whether its training problems are others than the recipe's. */
    default boolean hasOwnTask() {
        return !(task() instanceof RecipeTask);
    }

    /** Reward channels by name that it has in place of the recipe's; empty for those. */
    default Map<String, Reward> rewards() {
        return Map.of();
    }

    /** Whether it trains on completions that its task's query gives, instead of drawing them. */
    default boolean replays() {
        return false;
    }

    /** False if it only samples or scores, and is not meant to make updates. */
    default boolean trains() {
        return true;
    }

    /** Whether one of its rewards calls the model that it trains; never in a swarm, whose nodes differ. */
    default boolean judgesItself(Recipe recipe) {
        Set<String> called = new HashSet<>();
        for (Reward reward : (rewards().isEmpty() ? recipe.rewards() : rewards()).values()) {
            reward.asking(name -> {
                called.add(name);
                return name;
            });
        }
        return signals().contains(TrainingSignal.REWARDS) && recipe.nodes().isEmpty() && called.contains(model());
    }

    /** Number of steps, or {@link #BY_PASSES}. */
    int steps();

    /** Returns its length in passes over its data; 0 if it has only a number of steps. */
    default double passes() {
        return 0;
    }

    /** Returns what it does with the remainder of a pass. */
    default LastBatch lastBatch() {
        return new LastBatch.Auto();
    }

    /** Returns when it ends before its last step. */
    default EarlyStopping earlyStopping() {
        return EarlyStopping.NONE;
    }

    /** Optimizer updates of one step. */
    int updatesPerStep();

    /** Training problems that one step takes. */
    int problemsPerStep();

    /** What it learns from. */
    Set<TrainingSignal> signals();

    /** How it samples; empty for a phase that only learns from what the task knows. */
    default Optional<SamplingSettings> sampling() {
        return Optional.empty();
    }

    /** Completions that a step samples; 0 for none, and where that is decided step by step. */
    default int completionsPerStep() {
        return 0;
    }

    /** What a reward that fails means; empty for a phase without rewards. */
    default Optional<FailedReward> failedReward() {
        return Optional.empty();
    }

    /** Loss that it descends. */
    Objective objective();

    /** Returns whether one of its components needs a reference policy. */
    default boolean usesReference() {
        return objective().usesReference();
    }

    /** Policy that the objective compares with; {@code none} where a phase has no such key. */
    default ReferenceRecipe reference() {
        return new ReferenceRecipe.None();
    }

    /** What is done about the gap to the sampler; {@code none} where a phase has no such key. */
    default CorrectionRecipe correction() {
        return new CorrectionRecipe.None();
    }

    /** How updates are made. */
    OptimizerRecipe optimizer();

    /** How often it evaluates. Unless that is never, its last step is evaluated too. */
    Interval evaluateEvery();

    /**
     * Validates a training problem of a dataset while its rows are read.
     *
     * @throws org.waggle.common.failure.RunException if a step of this phase would fail on it
     */
    default void validate(Task task, Problem problem) {}

    /** Returns the standard metrics of its validation, such as {@code loss}; empty if it has no validation loss. */
    default Set<String> validationMetrics(Recipe recipe) {
        return Set.of();
    }

    /** Contradictions with the rest of the recipe, one sentence each. */
    default List<String> contradictions(Recipe recipe) {
        List<String> found = new ArrayList<>();
        if (!recipe.models().containsKey(model())) {
            found.add("Invalid phases.%s.model: %s (must be one of %s)"
                    .formatted(name(), model(), recipe.models().keySet()));
        }
        ModelRecipe trained = recipe.model(model());
        if (reference() instanceof ReferenceRecipe.Base
                && trained != null
                && trained.adapter() instanceof AdapterRecipe.None) {
            found.add("Invalid phases.%s.reference: base (must have a model with an adapter)".formatted(name()));
        }
        if (usesReference() == reference() instanceof ReferenceRecipe.None) {
            found.add("Invalid phases.%s.reference: %s (must %s: the %s %s a reference policy)"
                    .formatted(
                            name(),
                            Names.kebab(reference().getClass().getSimpleName()),
                            usesReference() ? "not be none" : "be none",
                            usesReference() && !objective().usesReference() ? "advantage" : "objective",
                            usesReference() ? "needs" : "doesn't use"));
        }
        return found;
    }

    /**
     * Contradictions with a node, one sentence each.
     *
     * @param key where the recipe has the node, such as {@code nodes.ant}
     */
    default List<String> contradictions(String key, NodeRecipe node) {
        return signals().stream()
                .filter(signal -> !signal.isIn(node.task()))
                .map(signal -> "Invalid %s.task: it has no %s (phase %s trains on them)"
                        .formatted(key, Names.of(signal), name()))
                .toList();
    }
}
