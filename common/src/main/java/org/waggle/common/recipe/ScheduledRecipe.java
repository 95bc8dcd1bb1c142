package org.waggle.common.recipe;

import java.util.List;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** Selects a single run or recurring training on new data. */
public sealed interface ScheduledRecipe extends Component {
    /** Returns one message for each conflict with the rest of the recipe. */
    default List<String> contradictions(Recipe recipe) {
        return List.of();
    }

    @Doc("A single run, started with waggle train.")
    record None() implements ScheduledRecipe {}

    @Doc("Recurring runs, started with waggle scheduled. Each continues from an earlier run's model on the data"
            + " added since.")
    record Series(
            @Default("modified") @Doc("How new data is detected.")
            NewDataRecipe newData,

            @Default("1") @Doc("Minimum number of new training examples needed to start a run, >= 1.")
            int minProblems,

            @Default("promoted")
            @Doc("Run to continue from: the promoted one, or the newest even if it was not promoted.")
            StartRecipe start,

            @Auto(Choice.BEST)
            @Doc("EVALUATOR/METRIC that decides promotion, such as held-out/pass@1. Higher is better.")
            String metric,

            @Default("0")
            @Doc("Largest drop in the metric that still allows promotion, relative to the promoted model on the same"
                    + " examples.")
            double tolerance,

            @Default("0")
            @Doc("Training time limit in minutes, after which the run ends with the current step; 0 for no limit.")
            int maxMinutes,

            @Default("7")
            @Doc(
                    "Number of most recent runs to keep, in addition to the promoted run, the next run's starting point, and those that other runs need.")
            int keepRuns)
            implements ScheduledRecipe {
        public Series {
            Check.that(minProblems >= 1, "min-problems", minProblems, "must be >= 1");
            Check.nonNegative("tolerance", tolerance);
            Check.that(maxMinutes >= 0, "max-minutes", maxMinutes, "must be >= 0");
            Check.that(keepRuns >= 1, "keep-runs", keepRuns, "must be >= 1");
        }

        @Override
        public List<String> contradictions(Recipe recipe) {
            return recipe.evaluatorMetrics().contains(metric)
                    ? List.of()
                    : List.of(Conflict.invalid(
                            "scheduled.metric", "%s (must be one of %s)", metric, recipe.evaluatorMetrics()));
        }
    }
}
