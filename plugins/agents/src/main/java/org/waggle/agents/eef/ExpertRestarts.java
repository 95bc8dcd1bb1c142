package org.waggle.agents.eef;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.DoubleStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.rollout.allocator.Fixed;
import org.waggle.executor.score.reward.external.TrlReward;

/**
 * The exploration of EEF, Exploring Expert Failures (arXiv:2504.13145). Along a failed expert trajectory of T turns,
 * with l = max(1, floor(T / (M + 1))), the policy restarts from the states after 0, l, …, M l turns. Where the expert
 * succeeds, all episodes start from the beginning. {@link Lessons} turns the results into conversations for SFT.
 *
 * <p>A state is restored by replaying the expert's actions with the same seed, so the environment and its expert must
 * be deterministic. An episode whose replay differs fails.
 */
@Doc("Restarts episodes from evenly spaced states of a failed expert trajectory (EEF).")
public record ExpertRestarts(
        @Default("5") @Doc("Restart states besides the initial one, from 0 to 1000; 0 is rejection sampling.")
        int states,

        @Default("1") @Doc("Episodes per state, from 1 to 1000. A state is solved if any of them succeeds.")
        int rollouts,

        @Default("''")
        @Doc("Name in task.columns of the expert's actions: a list of texts or of tool calls {name, arguments}."
                + " Empty uses the environment's expert.")
        String column,

        @Default("50") @Doc("Maximum number of expert turns, >= 1.")
        int maxExpertTurns,

        @Default("environment") @Doc("Rule-based reward that decides whether an episode, or the expert's, succeeded.")
        Reward success,

        @Default("1") @Doc("Minimum score of a success.") double threshold)
        implements Allocator {
    public ExpertRestarts {
        Check.that(states >= 0 && states <= 1000, "states", states, "must be from 0 to 1000");
        Check.that(rollouts >= 1 && rollouts <= 1000, "rollouts", rollouts, "must be from 1 to 1000");
        Check.that(maxExpertTurns >= 1, "max-expert-turns", maxExpertTurns, "must be >= 1");
        Check.that(
                success.kind() == Reward.Kind.RULE && !TrlReward.isIn(Map.of("success", success)),
                "success",
                "a model or a TRL function",
                "must be a rule, such as environment or exact-match");
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
    }

    private Fixed groups() {
        return new Fixed((states + 1) * rollouts);
    }

    @Override
    public List<Allotment> next(int problems, List<List<GroupSummary>> drawn, StepContext context) {
        return groups().next(problems, drawn, context);
    }

    @Override
    public OptionalInt sizeOfEveryGroup() {
        return groups().sizeOfEveryGroup();
    }

    @Override
    public Environment environment(Environment recipes) {
        return new RestartingEnvironment(recipes, this);
    }

    /** Returns the number of turns between two restart points, for an expert trajectory of {@code turns} turns. */
    int spacing(int turns) {
        return Math.max(1, turns / (states + 1));
    }

    /** Returns how many turns of a failed expert trajectory a sample replays. */
    int replayedTurns(int turns, int sample) {
        return sample % Math.min(states + 1, turns) * spacing(turns);
    }

    /** Returns whether each completion succeeded. */
    List<Boolean> successes(Group group, Seed seed) {
        return DoubleStream.of(success.score(group, StepContext.single(seed)).values())
                .mapToObj(score -> score >= threshold)
                .toList();
    }
}
