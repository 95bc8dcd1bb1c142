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

    @Doc("Recurring runs, started with waggle scheduled. Each continues from an earlier run's model on the rows"
            + " that it has not seen, and on some that it has.")
    record Series(
            @Default("modified") @Doc("Which data may be incomplete, and wait for a later run.")
            NewDataRecipe newData,

            @Default("0.5")
            @Doc(
                    "Share of a run's rows that are drawn from those of earlier runs, so that the model keeps them; in [0, 1).")
            double replay,

            @Default("1") @Doc("Minimum number of new training examples needed to start a run, >= 1.")
            int minProblems,

            @Default("promoted")
            @Doc("Run to continue from: the promoted one, or the newest even if it was not promoted.")
            StartRecipe start,

            @Auto(Choice.BEST)
            @Doc(
                    "EVALUATOR/METRIC that decides promotion beside the validation loss, such as held-out/pass@1. Higher is better. If empty, it is the first evaluator's first metric, if there is one.")
            String metric,

            @Default("0") @Doc("A drop in the metric up to this size never prevents promotion.")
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
            Check.that(replay >= 0 && replay < 1, "replay", replay, "must be in [0, 1)");
            Check.that(minProblems >= 1, "min-problems", minProblems, "must be >= 1");
            Check.nonNegative("tolerance", tolerance);
            Check.that(maxMinutes >= 0, "max-minutes", maxMinutes, "must be >= 0");
            Check.that(keepRuns >= 1, "keep-runs", keepRuns, "must be >= 1");
        }

        @Override
        public List<String> contradictions(Recipe recipe) {
            if (metric.isEmpty()) {
                return recipe.measured().isEmpty()
                        ? List.of(Conflict.invalid(
                                "scheduled", "series (needs an evaluator or a validation loss to compare models by)"))
                        : List.of();
            }
            return recipe.evaluatorMetrics().contains(metric)
                    ? List.of()
                    : List.of(Conflict.invalid(
                            "scheduled.metric", "%s (must be one of %s)", metric, recipe.evaluatorMetrics()));
        }
    }
}
