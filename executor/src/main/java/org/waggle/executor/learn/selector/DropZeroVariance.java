package org.waggle.executor.learn.selector;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.spi.GroupSelector;

/**
 * Drops groups whose rewards are all equal, since they have advantage 0 and only dilute the mean. Paper: the dynamic
 * sampling filter of DAPO (arXiv:2503.14476, section 3.2). The allocator {@code dynamic-sampling} samples more problems
 * to replace them.
 */
@Doc("Drops groups whose rewards are all equal and trains on the rest.")
public record DropZeroVariance() implements GroupSelector {
    @Override
    public List<Pick> select(GroupSummary group) {
        return group.hasEqualRewards() ? List.of() : new All().select(group);
    }
}
