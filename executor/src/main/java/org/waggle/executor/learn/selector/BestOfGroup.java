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

/**
 * Selects the highest-reward completion among those of a group that are {@link #fit}, unless it scores below a minimum;
 * the first wins ties. Paper: RAFT (arXiv:2304.06767), with ranking per prompt. The paper skips no prompt.
 */
@Doc("Trains on each group's highest-reward completion; the first wins ties (RAFT).")
public record BestOfGroup(
        @Auto(Choice.MIN_REWARD) @Doc("Minimum composed reward. Groups whose best completion scores less are skipped.")
        double minReward,

        @Default("false") @Doc("Whether to ignore blank completions, and skip a group that has no others.")
        boolean skipBlank,

        List<String> verifiers,
        List<String> graders)
        implements Imitation {
    private static final Comparator<SampleSummary> BEST =
            Comparator.comparingDouble(SampleSummary::reward).reversed().thenComparingInt(SampleSummary::sample);

    public BestOfGroup {
        verifiers = List.copyOf(verifiers);
        graders = List.copyOf(graders);
        Check.that(
                Double.isFinite(minReward),
                "min-reward",
                minReward,
                "must be finite; anything below the lowest reward skips no group");
    }

    @Override
    public List<Pick> select(GroupSummary group) {
        return fit(group)
                .filter(sample -> !(skipBlank && sample.blank()))
                .min(BEST)
                .filter(best -> best.reward() >= minReward)
                .map(best -> Pick.of(group.id(), best.sample()))
                .stream()
                .toList();
    }
}
