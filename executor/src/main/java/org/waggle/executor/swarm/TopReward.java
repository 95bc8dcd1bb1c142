package org.waggle.executor.swarm;

import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.spi.Draw;

/**
 * Selects the groups with the largest nonzero total reward, as in genrl v0.1.4, the code released with SAPO. Unlike
 * genrl, it truncates the sorted list, keeps ties in the seeded order, and selects nothing if every total is 0.
 */
@Doc("Selects the groups with the highest nonzero total reward, as in SAPO's released code. Examines all"
        + " groups, ignoring limit.")
public record TopReward() implements Draw {
    @Override
    public List<GroupSummary> taken(List<GroupSummary> examined, int external) {
        return examined.stream()
                .filter(group -> sum(group) != 0)
                .sorted(Comparator.comparingDouble(group -> -sum(group)))
                .limit(external)
                .toList();
    }

    @Override
    public boolean looksAtAll() {
        return true;
    }

    private static double sum(GroupSummary group) {
        return DoubleStream.of(group.rewards()).sum();
    }
}
