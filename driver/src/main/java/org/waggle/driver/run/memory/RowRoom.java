package org.waggle.driver.run.memory;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.data.Records;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Makes room for rows that are longer than a new run was planned for, before its data had been read.
 *
 * @param engine chooses a recipe's automatic engine settings again
 * @param placement plans a recipe's memory on the executors
 */
public record RowRoom(
        RowLengths lengths, Function<Recipe, EngineRecipe> engine, Function<Recipe, PlacedRun> placement) {
    /** Returns the recipe with engine settings that suit its longest rows. */
    public Recipe fitted() {
        return hasLongRows()
                ? Records.with(lengths.recipe(), "engine", engine.apply(lengths.planned()))
                : lengths.recipe();
    }

    /** Returns the plan of the run's memory, which allows for its longest row. */
    public PlacedRun placed() {
        return hasLongRows() ? placed(lengths.longest()) : placement.apply(lengths.planned());
    }

    private PlacedRun placed(int tokens) {
        Recipe planned = lengths.planned(tokens);
        return placement
                .apply(Records.with(planned, "engine", engine.apply(planned)))
                .withLongestItem();
    }

    /**
     * Refuses a run that lacks the memory for its longest rows, but would have it for shorter ones.
     *
     * @throws RunException of kind {@link FailureKind#RESOURCE}, with a length that would fit
     */
    public void require() {
        Optional<MemoryCheck.Result> shortage = hasLongRows() ? shortage(lengths.longest()) : Optional.empty();
        OptionalInt fitting = shortage.isEmpty() ? OptionalInt.empty() : mostThatFit();
        if (fitting.isPresent()) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot run %s: for its longest row, of %,d tokens, it %s (%s; or leave out the longer rows: %s)"
                            .formatted(
                                    lengths.recipe().name(),
                                    lengths.longest(),
                                    shortage.orElseThrow().found(),
                                    shortage.orElseThrow().advice(),
                                    Term.SET_ADVICE.of("task.max-tokens=" + fitting.getAsInt())));
        }
    }

    private boolean hasLongRows() {
        return lengths.longest() > RowTask.PLANNED_TOKENS;
    }

    private OptionalInt mostThatFit() {
        return IntStream.iterate(
                        Integer.highestOneBit(lengths.longest() - 1),
                        tokens -> tokens >= RowTask.PLANNED_TOKENS,
                        tokens -> tokens / 2)
                .filter(tokens -> shortage(tokens).isEmpty())
                .findFirst();
    }

    private Optional<MemoryCheck.Result> shortage(int tokens) {
        return new MemoryCheck(placed(tokens))
                .results().stream().filter(result -> !result.advice().isEmpty()).findFirst();
    }
}
