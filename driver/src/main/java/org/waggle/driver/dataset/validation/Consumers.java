package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Reward;
import org.waggle.driver.dataset.source.Source;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;
import org.waggle.executor.score.reward.external.TrlReward;

/**
 * The parts of a recipe that will read a dataset's problems, so that each row can be validated before the run starts.
 *
 * @param phases the phases that train on the rows
 * @param train what reads the training split
 * @param heldOut what reads the held-out split
 * @param takeSourceColumns whether a reward receives all columns of a row
 * @param takeTypedRows whether a reward receives them with their exact types, as TRL functions do
 * @param openEpisodes whether the rows only open episodes, whose environment may supply the first message, the tools
 *     and the completion
 * @param environment the recipe's environment, which may be none
 * @param newDataColumn the column by which a series lets the newest rows wait; empty if there is none
 * @param starts the paths of the models that the phases train; none in a series, whose split must not move
 */
public record Consumers(
        List<PhaseRecipe> phases,
        OfSplit train,
        OfSplit heldOut,
        boolean takeSourceColumns,
        boolean takeTypedRows,
        boolean openEpisodes,
        Environment environment,
        String newDataColumn,
        List<String> starts)
        implements Serializable {
    /** No phases or rewards to validate rows against. */
    public static final Consumers NONE = new Consumers(
            List.of(), OfSplit.NONE, OfSplit.NONE, false, false, false, new Environment.None(), "", List.of());

    /**
     * The consumers of one split.
     *
     * @param rewards the rewards that score it, by name
     * @param sampledTokens the longest completion that is sampled for it; 0 if none is
     */
    public record OfSplit(SortedMap<String, Reward> rewards, int sampledTokens) implements Serializable {
        static final OfSplit NONE = new OfSplit(new TreeMap<>(), 0);

        /** Returns the parts that {@link Reward#inspectsRows inspect rows} among the rewards that score a problem. */
        List<Reward> inspecting(Problem problem) {
            return rewards.values().stream()
                    .filter(reward -> OwnRowsOnly.applies(reward, problem))
                    .flatMap(reward -> OwnRowsOnly.inspecting(OwnRowsOnly.unwrapped(reward)).stream())
                    .toList();
        }
    }

    static Consumers of(Recipe recipe, List<PhaseRecipe> phases) {
        SortedMap<String, Reward> rewards = new TreeMap<>();
        phases.stream()
                .filter(phase -> phase.signals().contains(TrainingSignal.REWARDS))
                .forEach(phase ->
                        rewards.putAll(OwnRowsOnly.wrap(recipe.of(phase).rewards())));
        OfSplit train = new OfSplit(
                rewards,
                longest(phases.stream()
                        .filter(phase -> phase.hasOwnTask() || recipe.trained().equals(recipe.model(phase.model())))
                        .flatMap(phase -> phase.sampling().stream())));
        OfSplit heldOut = ofHeldOut(recipe, phases);
        List<Map<String, Reward>> everywhere = Stream.of(
                        Stream.of(recipe.rewards()),
                        phases.stream().map(PhaseRecipe::rewards),
                        recipe.nodes().values().stream().map(NodeRecipe::rewards))
                .flatMap(all -> all)
                .toList();
        boolean takesRows = recipe.environment().takesSourceColumns();
        Consumers all = new Consumers(
                phases,
                train,
                heldOut,
                takesRows || everywhere.stream().anyMatch(Consumers::anyTakesSourceColumns),
                takesRows || everywhere.stream().anyMatch(TrlReward::isIn),
                recipe.hasEnvironment() && phases.stream().allMatch(Consumers::usesEnvironment),
                recipe.environment(),
                newDataColumn(recipe.scheduled()),
                starts(recipe, phases));
        // Each node may pair its own task with its own rewards.
        return recipe.nodes().isEmpty() ? all : all.withoutRewards();
    }

    private static OfSplit ofHeldOut(Recipe recipe, List<PhaseRecipe> phases) {
        int validated = longest(
                phases.stream().filter(PhaseRecipe::distillsItsSamples).flatMap(phase -> phase.sampling().stream()));
        return recipe.evaluators().isEmpty() || phases.stream().anyMatch(PhaseRecipe::hasOwnTask)
                ? new OfSplit(new TreeMap<>(), validated)
                : new OfSplit(
                        OwnRowsOnly.wrap(recipe.rewards()),
                        Math.max(
                                validated,
                                longest(recipe.evaluators().values().stream().map(Evaluator::sampling))));
    }

    static Consumers of(Map<String, Reward> rewards) {
        OfSplit scored = new OfSplit(OwnRowsOnly.wrap(rewards), 0);
        return new Consumers(
                List.of(),
                scored,
                scored,
                anyTakesSourceColumns(rewards),
                TrlReward.isIn(rewards),
                false,
                new Environment.None(),
                "",
                List.of());
    }

    private static List<String> starts(Recipe recipe, List<PhaseRecipe> phases) {
        return phases.stream()
                .filter(phase -> phase.trains() && !(recipe.scheduled() instanceof ScheduledRecipe.Series))
                .map(phase -> recipe.model(phase.model()))
                .flatMap(model ->
                        model instanceof ModelRecipe.Pretrained start ? Stream.of(start.path()) : Stream.empty())
                .distinct()
                .toList();
    }

    private static String newDataColumn(ScheduledRecipe scheduled) {
        return scheduled instanceof ScheduledRecipe.Series series
                ? series.newData().name()
                : "";
    }

    private static boolean usesEnvironment(PhaseRecipe phase) {
        return phase.sampling().isPresent()
                || (!phase.hasOwnTask() && phase.signals().contains(TrainingSignal.DEMONSTRATIONS));
    }

    Consumers with(Environment environment) {
        boolean takesRows = environment.takesSourceColumns();
        return new Consumers(
                phases,
                train,
                heldOut,
                takeSourceColumns || takesRows,
                takeTypedRows || takesRows,
                !(environment instanceof Environment.None),
                environment,
                newDataColumn,
                starts);
    }

    /**
     * Returns a copy without rewards, for rows that the rewards may not receive unchanged, such as a derived task's
     * source rows.
     */
    Consumers withoutRewards() {
        return new Consumers(
                phases,
                new OfSplit(new TreeMap<>(), train.sampledTokens),
                new OfSplit(new TreeMap<>(), heldOut.sampledTokens),
                takeSourceColumns,
                takeTypedRows,
                openEpisodes,
                environment,
                newDataColumn,
                starts);
    }

    private static boolean anyTakesSourceColumns(Map<String, Reward> rewards) {
        return rewards.values().stream().anyMatch(Reward::takesSourceColumns);
    }

    private static int longest(Stream<SamplingSettings> settings) {
        return settings.mapToInt(SamplingSettings::maxTokens).max().orElse(0);
    }

    OfSplit of(Split split) {
        return split == Split.TRAIN ? train : heldOut;
    }

    int sampledTokens(Split split) {
        return of(split).sampledTokens();
    }

    /** Returns which columns of a table have to be read. */
    public Source.Selection selection() {
        if (takeTypedRows) {
            return Source.Selection.ALL_TYPED;
        }
        return takeSourceColumns ? Source.Selection.ALL : Source.Selection.WITH_ROLE;
    }

    /**
     * Like {@link #selection()}, but selects all columns if a reward needs an answer column and there is none, so that
     * the error can suggest a column.
     */
    public Source.Selection selection(RowTask settings) {
        boolean lacksAnswer = !settings.columns().containsKey(RowTask.ANSWER)
                && Stream.of(train, heldOut)
                        .flatMap(split -> split.rewards().values().stream())
                        .anyMatch(Consumers::needsAnswer);
        return lacksAnswer && !takeTypedRows ? Source.Selection.ALL : selection();
    }

    /**
     * Returns whether the answer is the only column that a reward needs. A reward that also reads other columns may
     * work without an answer.
     */
    static boolean needsAnswer(Reward reward) {
        return reward.neededColumns(Set.of()).equals(Set.of(RowTask.ANSWER));
    }

    /** Returns whether phases read the rows, but none to update a model. */
    public boolean onlyMeasure() {
        return !phases.isEmpty() && phases.stream().noneMatch(PhaseRecipe::trains);
    }

    /** Whether a phase trains the model to reproduce the rows' completions. */
    boolean imitate() {
        return phases.stream().anyMatch(phase -> phase.signals().contains(TrainingSignal.DEMONSTRATIONS));
    }
}
