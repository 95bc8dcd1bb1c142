package org.waggle.executor.reward;

import java.util.Arrays;
import java.util.Set;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/** Scores 1 minus another reward: a negative control from "Reasoning or Memorization?" (arXiv:2507.10532). */
@Doc("Returns 1 minus another reward, as a negative control.")
public record Inverted(@Doc("Reward to invert.") Reward reward) implements Reward {

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return reward.neededColumns(columns);
    }

    @Override
    public Kind kind() {
        return reward.kind();
    }

    @Override
    public boolean hasTimeLimit() {
        return reward.hasTimeLimit();
    }

    @Override
    public boolean judgesAlone() {
        return reward.judgesAlone();
    }

    @Override
    public boolean takesSourceColumns() {
        return reward.takesSourceColumns();
    }

    @Override
    public int concurrentGroups() {
        return reward.concurrentGroups();
    }

    @Override
    public Scores score(Group group, StepContext context) {
        Scores scores = reward.score(group, context);
        double[] inverted =
                Arrays.stream(scores.values()).map(score -> 1 - score).toArray();
        return new Scores(inverted, new double[inverted.length][0], scores.remarks());
    }

    @Override
    public void validate(Problem problem) {
        reward.validate(problem);
    }

    @Override
    public boolean supports(String mediaType) {
        return reward.supports(mediaType);
    }
}
