package org.waggle.agents.reward;

import java.util.Set;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.rollout.episode.EnvironmentReward;

/**
 * The dense reward of "A Practitioner's Guide to Multi-turn Agentic RL" (arXiv:2510.01132). With score increments s_t:
 *
 * <pre>r_t = s_t / max(Σ s_t, max-score)</pre>
 *
 * The paper's games report a win; here a game is won when its increments add up to {@code max-score}. The paper divides
 * the increments of a win by their number, which is their sum if each is 1. With smaller ones, losing would pay more.
 */
@Doc("Dense turn rewards: an environment's score increments, normalized so that a win totals 1.")
public record ScoreIncrements(
        @Doc("Total score of a won game, > 0.") double maxScore,

        @Default("''") @Doc("The environment's named reward that holds the increments; empty sums them all.")
        String name)
        implements Reward {
    public ScoreIncrements {
        Check.that(maxScore > 0 && Double.isFinite(maxScore), "max-score", maxScore, "must be finite and > 0");
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return Scores.ofSteps(
                Stream.of(new EnvironmentReward(name).score(group, context).steps())
                        .map(this::normalized));
    }

    double[] normalized(double[] increments) {
        double divisor = Math.max(DoubleStream.of(increments).sum(), maxScore);
        return DoubleStream.of(increments).map(each -> each / divisor).toArray();
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
