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
 * <pre>
 * r_t = s_t / (number of nonzero s_t)   if the game is won
 * r_t = s_t / max(1, max-score)         otherwise
 * </pre>
 *
 * The paper's games report a win; here a game is won when its increments add up to {@code max-score}.
 */
@Doc("Dense turn rewards: an environment's score increments, normalized so that a win with unit increments totals 1.")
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

    private double[] normalized(double[] increments) {
        boolean isWon = DoubleStream.of(increments).sum() >= maxScore;
        double divisor = isWon
                ? (double) DoubleStream.of(increments).filter(each -> each != 0).count()
                : Math.max(1, maxScore);
        return DoubleStream.of(increments).map(each -> each / divisor).toArray();
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
