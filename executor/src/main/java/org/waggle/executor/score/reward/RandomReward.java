package org.waggle.executor.score.reward;

import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/**
 * Scores 1 or 0 at random: the control from "Reasoning or Memorization?" (arXiv:2507.10532). Any improvement with it is
 * not due to a reward signal.
 */
@Doc("Returns 1 or 0 at random, as a control without a learning signal.")
public record RandomReward(
        @Default("0.5") @Doc("Probability of returning 1, in [0, 1].")
        double probability) implements Reward {
    public RandomReward {
        Check.that(probability >= 0 && probability <= 1, "probability", probability, "must be in [0, 1]");
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return Scores.of(group.completions().stream()
                .mapToDouble(completion -> drawn(context.seed(), completion))
                .toArray());
    }

    private double drawn(Seed seed, Completion completion) {
        return seed.at(completion.sample()).uniform() < probability ? 1 : 0;
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
