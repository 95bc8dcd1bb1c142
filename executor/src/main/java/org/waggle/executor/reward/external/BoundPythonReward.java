package org.waggle.executor.reward.external;

import java.util.Set;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/**
 * A {@link PythonReward} whose worker belongs to one run, so that the session's next run imports the file anew.
 *
 * @param run identifies the run whose end stops the worker
 */
public record BoundPythonReward(PythonReward reward, String run) implements Reward {
    @Override
    public Scores score(Group group, StepContext context) {
        return reward.score(run, group, context);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return reward.neededColumns(columns);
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
    public boolean supports(String mediaType) {
        return reward.supports(mediaType);
    }

    @Override
    public String toString() {
        return reward.toString();
    }
}
