package org.waggle.executor.learn.selector;

import java.util.Comparator;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.GroupSelector;

/**
 * Pairs each group's highest- and lowest-reward completions for pairwise losses; the first wins ties. Skips groups
 * whose margin is too small. Paper: the pairing of iterative DPO, as in Self-Rewarding Language Models
 * (arXiv:2401.10020, section 2.4), which skips pairs of equal reward.
 */
@Doc("Pairs each group's best and worst completion, for pairwise losses such as online DPO.")
public record BestAndWorst(
        @Default("0.5") @Doc("Minimum reward margin, > 0. Groups with a smaller margin are skipped.")
        double minGap) implements GroupSelector {
    private static final Comparator<SampleSummary> BY_REWARD = Comparator.comparingDouble(SampleSummary::reward);
    private static final Comparator<SampleSummary> BY_SAMPLE = Comparator.comparingInt(SampleSummary::sample);

    public BestAndWorst {
        Check.that(
                minGap > 0 && Double.isFinite(minGap),
                "min-gap",
                minGap,
                "must be > 0: equal rewards do not define a preference");
    }

    @Override
    public boolean picksPairs() {
        return true;
    }

    @Override
    public List<Pick> select(GroupSummary group) {
        if (group.samples().isEmpty()) {
            return List.of();
        }
        SampleSummary best = group.samples().stream()
                .min(BY_REWARD.reversed().thenComparing(BY_SAMPLE))
                .orElseThrow();
        SampleSummary worst =
                group.samples().stream().min(BY_REWARD.thenComparing(BY_SAMPLE)).orElseThrow();
        return best.reward() - worst.reward() >= minGap
                ? List.of(new Pick(group.id(), new int[] {best.sample(), worst.sample()}, 1, 1))
                : List.of();
    }
}
