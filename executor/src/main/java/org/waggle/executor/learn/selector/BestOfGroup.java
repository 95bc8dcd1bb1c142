package org.waggle.executor.learn.selector;

import java.util.Comparator;
import java.util.List;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.GroupSelector;

/**
 * Selects each group's highest-reward completion, unless it scores below a minimum; the first wins ties. Paper: RAFT
 * (arXiv:2304.06767), with ranking per prompt. The paper has no minimum.
 */
@Doc("Trains on each group's highest-reward completion; the first wins ties (RAFT).")
public record BestOfGroup(
        @Auto(Choice.MIN_REWARD) @Doc("Minimum reward. Groups whose best completion scores less are skipped.")
        double minReward,

        @Default("false") @Doc("Whether to ignore blank completions, and skip a group that has no others.")
        boolean skipBlank)
        implements GroupSelector {
    private static final Comparator<SampleSummary> BEST =
            Comparator.comparingDouble(SampleSummary::reward).reversed().thenComparingInt(SampleSummary::sample);

    public BestOfGroup {
        Check.that(
                Double.isFinite(minReward),
                "min-reward",
                minReward,
                "must be finite; anything below the lowest reward skips no group");
    }

    @Override
    public List<Pick> select(GroupSummary group) {
        return group.samples().stream()
                .filter(sample -> !(skipBlank && sample.blank()))
                .min(BEST)
                .filter(best -> best.reward() >= minReward)
                .map(best -> Pick.of(group.id(), best.sample()))
                .stream()
                .toList();
    }
}
