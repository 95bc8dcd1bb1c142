package org.waggle.explore.nap;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The settings of {@link Loss} and its optimizer. */
@Doc("PPO with a supervised auxiliary loss.")
public record TrainingSettings(
        @Default("60") @Doc("Optimization episodes per step.")
        int episodes,

        @Default("32") @Doc("Decisions per update; each decision is used once.")
        int batchSize,

        @Default("1e-3") @Doc("Adam's learning rate.") double learningRate,
        @Default("0.15") @Doc("PPO's clip range.") double clip,
        @Default("0.98") @Doc("Discount factor.") double gamma,
        @Default("0.98") @Doc("GAE's lambda.") double lambda,

        @Default("1") @Doc("Weight of the cross-entropy of the predicted values; 0 is RL alone.")
        double supervisedWeight,

        @Default("0.01")
        @Doc("Floor of the regret in the reward and in eval/target/log-regret, as a fraction of a task's range.")
        double minRegret)
        implements Serializable {
    public TrainingSettings {
        Check.that(episodes >= 1, "episodes", episodes, "must be >= 1");
        Check.that(batchSize >= 1, "batch-size", batchSize, "must be >= 1");
        Check.that(learningRate > 0, "learning-rate", learningRate, "must be > 0");
        Check.that(clip > 0 && clip < 1, "clip", clip, "must be in (0, 1)");
        Check.that(gamma >= 0 && gamma <= 1, "gamma", gamma, "must be in [0, 1]");
        Check.that(lambda >= 0 && lambda <= 1, "lambda", lambda, "must be in [0, 1]");
        Check.that(supervisedWeight >= 0, "supervised-weight", supervisedWeight, "must be >= 0");
        Check.that(minRegret > 0 && minRegret < 1, "min-regret", minRegret, "must be in (0, 1)");
    }
}
