package org.waggle.executor.swarm;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.spi.Draw;

/** Samples uniformly from all groups, as in SAPO's public demo (arXiv:2509.08721, §6). */
@Doc("Samples uniformly from all groups, including those with zero variance, as in SAPO's public demo.")
public record UniformUnfiltered() implements Draw {
    @Override
    public List<GroupSummary> taken(List<GroupSummary> examined, int external) {
        return examined.stream().limit(external).toList();
    }
}
