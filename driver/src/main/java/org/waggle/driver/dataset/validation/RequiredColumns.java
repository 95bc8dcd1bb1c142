package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;

/**
 * The values that a row must have besides its prompt. Held-out problems are used for sampling and scoring, so they need
 * no completion.
 *
 * @param reply whether a phase trains on the dataset's completions
 * @param pair whether a phase trains on preference pairs
 * @param label whether a phase trains on the labels of completions
 * @param training maps each column that training rewards require to the name of one such reward
 * @param heldOut the same mapping for evaluation
 * @param measured another task whose held-out questions the rows must not leak; null for none
 * @param consumers the phases and rewards that validate each row
 * @param siblings the tasks that other phases of the same model have of their own, and whose held-out questions the
 *     rows must not ask either
 */
public record RequiredColumns(
        boolean reply,
        boolean pair,
        boolean label,
        SortedMap<String, String> training,
        SortedMap<String, String> heldOut,
        @Nullable Task measured,
        Consumers consumers,
        List<Sibling> siblings)
        implements Serializable {
    /**
     * Another phase's task, with that phase's requirements, on which its split depends.
     *
     * @param stored the folder that may hold its snapshot; empty for none
     */
    public record Sibling(String phase, Task task, RequiredColumns required, String stored) implements Serializable {
        /** Returns this sibling with another task. */
        public Sibling with(Task other) {
            return new Sibling(phase, other, required, stored);
        }
    }

    private static final Set<String> READ_HERE = Set.of(
            RowTask.PROMPT, RowTask.MESSAGES, RowTask.TOOLS, RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);

    /** Requires only a prompt. */
    public static final RequiredColumns NONE =
            new RequiredColumns(false, false, false, new TreeMap<>(), new TreeMap<>());

    /** Creates the requirements for a task that is evaluated on its own held-out set. */
    public RequiredColumns(
            boolean reply,
            boolean pair,
            boolean label,
            SortedMap<String, String> training,
            SortedMap<String, String> heldOut) {
        this(reply, pair, label, training, heldOut, null, Consumers.NONE, List.of());
    }

    /** Returns the requirements of the phases, rewards and evaluators of a recipe and its nodes. */
    public static RequiredColumns of(Recipe recipe) {
        return of(
                        recipe,
                        recipe.phases().stream()
                                .filter(phase -> !phase.hasOwnTask())
                                .toList())
                .within(recipe);
    }

    /** Returns the requirements of a phase that has its own task, without siblings. */
    public static RequiredColumns of(Recipe recipe, PhaseRecipe phase) {
        return of(recipe.of(phase), List.of(phase)).beside(recipe.task());
    }

    /**
     * Returns them for a phase in a part of a run. A later part starts from the run's own checkpoint, whose lineage has
     * the rows of all phases, so the split goes by the run's initial models.
     */
    public static RequiredColumns of(Recipe whole, Recipe part, PhaseRecipe phase) {
        return of(Records.with(part, "models", whole.models()), phase).within(whole);
    }

    /** Returns a copy of these requirements for a dataset whose rows each start an episode in the given environment. */
    public RequiredColumns with(Environment environment) {
        return readBy(consumers.with(environment));
    }

    /** Returns these requirements for rows that only the given rewards read. */
    public RequiredColumns with(Map<String, Reward> rewards) {
        return readBy(Consumers.of(rewards));
    }

    /** Returns these requirements for rows that must not ask what another task holds out. */
    public RequiredColumns beside(@Nullable Task other) {
        return new RequiredColumns(reply, pair, label, training, heldOut, other, consumers, siblings);
    }

    private RequiredColumns within(Recipe whole) {
        return among(whole.parts().stream()
                .flatMap(part -> part.phases().stream()
                        .filter(this::hasSibling)
                        .map(phase -> new Sibling(phase.name(), phase.task(), of(part, phase), "")))
                .toList());
    }

    private boolean hasSibling(PhaseRecipe other) {
        return other.hasOwnTask()
                && other.trains()
                && consumers.phases().stream()
                        .anyMatch(phase -> phase.trains()
                                && phase.model().equals(other.model())
                                && !phase.name().equals(other.name()));
    }

    /** Returns these requirements, given the folder of each phase's snapshot by the phase's name. */
    public RequiredColumns storedIn(Function<String, Path> folders) {
        return among(siblings.stream()
                .map(one -> new Sibling(
                        one.phase(),
                        one.task(),
                        one.required(),
                        folders.apply(one.phase()).toString()))
                .toList());
    }

    /** Returns these requirements with other siblings. */
    public RequiredColumns among(List<Sibling> others) {
        return new RequiredColumns(reply, pair, label, training, heldOut, measured, consumers, others);
    }

    private RequiredColumns readBy(Consumers others) {
        return new RequiredColumns(reply, pair, label, training, heldOut, measured, others, siblings);
    }

    private static RequiredColumns of(Recipe recipe, List<PhaseRecipe> phases) {
        Set<TrainingSignal> signals = phases.stream()
                .flatMap(phase -> phase.signals().stream())
                .map(signal -> signal.readFrom(recipe.task()))
                .collect(Collectors.toSet());
        Set<String> named = named(Stream.concat(
                Stream.of(recipe.task()), recipe.nodes().values().stream().map(NodeRecipe::task)));
        SortedMap<String, String> training = new TreeMap<>();
        phases.stream()
                .filter(phase -> phase.signals().contains(TrainingSignal.REWARDS))
                .flatMap(phase -> Stream.concat(
                        Stream.of(recipe.of(phase).rewards()),
                        recipe.nodes().values().stream().map(NodeRecipe::rewards)))
                .forEach(rewards -> training.putAll(columns(rewards, named)));
        return of(signals, training, recipe.evaluators().isEmpty() ? new TreeMap<>() : columns(recipe.rewards(), named))
                .readBy(Consumers.of(recipe, phases));
    }

    private static RequiredColumns of(
            Set<TrainingSignal> signals, SortedMap<String, String> training, SortedMap<String, String> heldOut) {
        return new RequiredColumns(
                signals.contains(TrainingSignal.DEMONSTRATIONS) || signals.contains(TrainingSignal.LABELS),
                signals.contains(TrainingSignal.PREFERENCES),
                signals.contains(TrainingSignal.LABELS),
                training,
                heldOut);
    }

    /** Translates these requirements on a derived task into requirements on its source rows. */
    public RequiredColumns of(DerivedTask task) {
        if (task.keepsColumns()) {
            return task.task() instanceof DerivedTask inner ? of(inner) : readBy(consumers.withoutRewards());
        }
        SortedMap<String, String> columns = new TreeMap<>();
        task.columns().forEach(column -> columns.put(column, "judge"));
        return of(Set.of(task.signal()), columns, new TreeMap<>())
                .beside(measured)
                .among(siblings);
    }

    /** Returns the requirements of rewards that score both training and held-out problems. */
    public static RequiredColumns of(Task task, Map<String, Reward> rewards) {
        SortedMap<String, String> columns = columns(rewards, named(Stream.of(task)));
        return new RequiredColumns(false, false, false, columns, columns).readBy(Consumers.of(rewards));
    }

    /** Returns the names of the columns that are passed to rewards. */
    private static Set<String> named(Stream<Task> tasks) {
        return tasks.map(DerivedTask::source)
                .flatMap(task -> task instanceof RowTask data ? data.columns().keySet().stream() : Stream.empty())
                .filter(name -> !READ_HERE.contains(name) && !RowTask.isPromptPart(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static SortedMap<String, String> columns(Map<String, Reward> rewards, Set<String> named) {
        SortedMap<String, String> columns = new TreeMap<>();
        OwnRowsOnly.wrap(rewards)
                .forEach((name, reward) ->
                        reward.neededColumns(named).forEach(column -> columns.putIfAbsent(column, name)));
        return columns;
    }
}
