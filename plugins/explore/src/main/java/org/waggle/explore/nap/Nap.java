package org.waggle.explore.nap;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;

/**
 * The neural acquisition process (arXiv:2305.15930). The first step evaluates every candidate on every source task.
 * Training then optimizes those tables, with PPO and a supervised loss ({@link Loss}). After the last step, the policy
 * optimizes each target task with {@code budget} evaluations.
 */
@Doc("NAP: meta-learns Bayesian optimization on source tasks, and applies it to related target tasks.")
public record Nap(
        @Doc("The functions to maximize.") BlackBox function,
        @Doc("Number of values in a point.") int dimensions,

        @Doc("Tasks 0 to source-tasks - 1 are for training.")
        int sourceTasks,

        @Default("1") @Doc("Number of the following tasks, which are optimized after training.")
        int targetTasks,

        @Default("128") @Doc("Size of the fixed Latin hypercube of points to choose from.")
        int candidates,

        @Default("24") @Doc("Evaluations per optimization.") int budget,

        @Default("false") @Doc("Also evaluates all candidates on the target tasks, to log the regret.")
        boolean regret,

        @Default("learned")
        @Doc("How points are chosen: learned is NAP; the baselines train only the predictive distribution.")
        Acquisition acquisition,

        @Default("500") @Doc("Number of PPO iterations.") int steps,
        @Default("{}") @Doc("The transformer.") ModelSettings model,
        @Default("{}") @Doc("The losses and the optimizer.") TrainingSettings training)
        implements Job {
    /** The acquisition functions. */
    public enum Acquisition {
        LEARNED,
        EXPECTED_IMPROVEMENT,
        RANDOM
    }

    public Nap {
        Check.that(dimensions >= 1, "dimensions", dimensions, "must be >= 1");
        Check.that(sourceTasks >= 1, "source-tasks", sourceTasks, "must be >= 1");
        Check.that(targetTasks >= 1, "target-tasks", targetTasks, "must be >= 1");
        Check.that(budget >= 1, "budget", budget, "must be >= 1");
        Check.that(candidates > budget, "candidates", candidates, "must be > budget, " + budget);
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
    }

    @Override
    public Session open(Start start) {
        function.prepare();
        return new MetaTraining(this, start);
    }
}
