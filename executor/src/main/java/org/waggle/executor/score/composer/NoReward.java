package org.waggle.executor.score.composer;

import java.util.SortedMap;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/** A reward of 0 for every completion, for an objective that learns from something else. */
@Doc("No reward, for an objective that needs none, such as divergence. Any reward channels are only logged.")
public record NoReward() implements Composer {
    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        return new double[group.size()];
    }

    @Override
    public boolean uses(String channel) {
        return false;
    }
}
