package org.waggle.executor.score.reward;

import java.util.Arrays;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/** Scores 1 minus another reward: a negative control from "Reasoning or Memorization?" (arXiv:2507.10532). */
@Doc("Returns 1 minus another reward, as a negative control.")
public record Inverted(@Doc("Reward to invert.") Reward reward) implements RewardWrapper {

    @Override
    public Scores score(Group group, StepContext context) {
        Scores scores = reward.score(group, context);
        double[] inverted =
                Arrays.stream(scores.values()).map(score -> 1 - score).toArray();
        return new Scores(inverted, new double[inverted.length][0], scores.remarks());
    }
}
