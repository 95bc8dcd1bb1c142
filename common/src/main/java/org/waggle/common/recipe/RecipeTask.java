package org.waggle.common.recipe;

import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;

@Doc("Uses the recipe's top-level task in a phase.")
public record RecipeTask() implements Task {
    @Override
    public long size(Split split) {
        return 0;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        throw new IllegalStateException("The phase's task must be resolved to the recipe's task first");
    }
}
