package org.waggle.executor.learn.selector;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.spi.GroupSelector;

/** Selects no completions, so the phase only samples and scores. */
@Doc("Selects nothing, for phases that only collect rollouts.")
public record None() implements GroupSelector {
    @Override
    public List<Pick> select(GroupSummary group) {
        return List.of();
    }
}
