package org.waggle.executor.swarm;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.spi.Draw;

/**
 * Discards zero-variance groups and samples uniformly from the rest, as in SAPO's experiment (arXiv:2509.08721, §5).
 */
@Doc("Samples uniformly from the groups with nonzero variance under the receiver's rewards, as in the SAPO" + " paper.")
public record Uniform() implements Draw {
    @Override
    public List<GroupSummary> taken(List<GroupSummary> examined, int external) {
        return examined.stream()
                .filter(group -> !group.hasEqualRewards())
                .limit(external)
                .toList();
    }
}
