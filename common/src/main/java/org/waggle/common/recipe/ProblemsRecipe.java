package org.waggle.common.recipe;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.Task;

/** The subset of a recipe's keys that is needed to load or generate its task's problems. */
@Doc("A task and the seed of its problems.")
public record ProblemsRecipe(
        @Doc("Dataset or problem generator.") Task task,
        @Default("1") @Doc("Random seed.") long seed) {}
