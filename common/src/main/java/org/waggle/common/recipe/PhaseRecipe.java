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
import org.waggle.common.spi.DivergenceObjective;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;

/** One phase of a run: which model it trains, on what, with which components. */
public interface PhaseRecipe extends Component {
    /** The value of {@link #steps} until a run has derived it from {@link #passes} or by {@link TableLength}. */
    int BY_PASSES = -1;

    /** Name of the phase in metrics and progress. */
    String name();

    /** Name of the model that it trains. */
    String model();

    /** Returns the source of its training problems; {@link RecipeTask} by default. */
    default Task task() {
        return new RecipeTask();
    }

    /** Returns whether it overrides the recipe's task. */
    default boolean hasOwnTask() {
        return !(task() instanceof RecipeTask);
    }

    /** Returns the reward channels that replace the recipe's, by name; empty to use the recipe's. */
    default Map<String, Reward> rewards() {
        return Map.of();
    }

    /**
     * Returns whether the phase trains on stored completions, selected by its task's query, instead of sampling new
     * ones.
     */
    default boolean replays() {
        return false;
    }

    /** Returns false if the phase only samples or scores, and is not meant to make updates. */
    default boolean trains() {
        return true;
    }

    /**
     * Returns whether one of the phase's rewards calls the model being trained. Always false in a swarm, whose nodes
     * differ.
     */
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

    /** Returns the phase's length in passes over its data; 0 if the length is given only in steps. */
    default double passes() {
        return 0;
    }

    /** Returns the fewest steps that {@link TableLength} gives it. */
    default int minSteps() {
        return TableLength.USUAL_STEPS;
    }

    /** Returns how it handles the incomplete last batch of a pass. */
    default LastBatch lastBatch() {
        return new LastBatch.Auto();
    }

    /** Returns its early stopping rule. */
    default EarlyStopping earlyStopping() {
        return EarlyStopping.NONE;
    }

    /** Optimizer updates of one step. */
    int updatesPerStep();

    /** Optimizer updates of the whole phase, whose last step may make fewer than the others. */
    default long updates() {
        return (long) steps() * updatesPerStep();
    }

    /** Returns the batch size in problems. */
    int problemsPerStep();

    /** Returns the kinds of supervision that the phase needs, such as demonstrations or rewards. */
    Set<TrainingSignal> signals();

    /** Returns its sampling parameters; empty if it trains only on the task's data. */
    default Optional<SamplingSettings> sampling() {
        return Optional.empty();
    }

    /** Returns the completions sampled per step; 0 if there are none or the number varies by step. */
    default int completionsPerStep() {
        return 0;
    }

    /** Returns how reward failures are handled; empty for a phase without rewards. */
    default Optional<FailedReward> failedReward() {
        return Optional.empty();
    }

    /** Returns the loss to minimize. */
    Objective objective();

    /** Returns whether one of its components needs a reference policy. */
    default boolean usesReference() {
        return objective().usesReference();
    }

    /** Returns the part of its objective that compares the policy with a teacher, if it distills one. */
    default Optional<DivergenceObjective> divergence() {
        return Components.find(objective(), DivergenceObjective.class).stream().findFirst();
    }

    /** Returns whether it distills on completions that it samples. It then samples for its validation loss too. */
    default boolean distillsItsSamples() {
        return sampling().isPresent() && divergence().isPresent();
    }

    /** Returns whether its completions get a reward. A phase that only distills samples them without one. */
    default boolean isRewarded() {
        return signals().contains(TrainingSignal.REWARDS);
    }

    /** Returns the reference policy; {@code none} by default. */
    default ReferenceRecipe reference() {
        return new ReferenceRecipe.None();
    }

    /** Returns the importance sampling correction; {@code none} by default. */
    default CorrectionRecipe correction() {
        return new CorrectionRecipe.None();
    }

    /** Returns the optimizer settings. */
    OptimizerRecipe optimizer();

    /**
     * Returns the evaluation interval. Unless the interval is {@code never}, the phase's last step is evaluated too.
     */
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

    /** Returns one message for each conflict with the rest of the recipe. */
    default List<String> contradictions(Recipe recipe) {
        List<String> found = new ArrayList<>();
        if (!recipe.models().containsKey(model())) {
            found.add(invalid(
                    "model", "%s (must be one of %s)", model(), recipe.models().keySet()));
        }
        found.addAll(new ReferenceContradictions(recipe, this).find());
        return found;
    }

    /**
     * Returns conflicts with a node's settings, one sentence each.
     *
     * @param key the node's recipe path, such as {@code nodes.ant}
     */
    default List<String> contradictions(String key, NodeRecipe node) {
        return signals().stream()
                .filter(signal -> !signal.isIn(node.task()))
                .map(signal -> Conflict.invalid(
                        key + ".task", "it has no %s (phase %s trains on them)", Names.of(signal), name()))
                .toList();
    }

    /** Returns a {@link Conflict} about one of this phase's keys. */
    default String invalid(String key, String reason, Object... arguments) {
        return Conflict.invalid("phases.%s.%s".formatted(name(), key), reason, arguments);
    }
}
