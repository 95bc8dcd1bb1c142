package org.waggle.research.selector;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.GroupSelector;

/**
 * Selects the m completions of each group with the largest reward variance. They are the k highest and the m - k lowest
 * rewards, for some k. With the n rewards r sorted in descending order:
 *
 * <pre>k = argmax Var(r_1, …, r_k, r_(n-m+k+1), …, r_n)</pre>
 *
 * <p>With binary rewards, half are correct and half incorrect; if one kind runs short, the other fills the gap. Papers:
 * max-variance down-sampling of PODS (arXiv:2504.13818); Reinforce-Ada (arXiv:2510.04996) keeps equal numbers of
 * correct and incorrect completions. Zero-variance groups are dropped.
 */
@Doc("Trains on the subset of each group that maximizes reward variance: half correct and half incorrect for"
        + " binary rewards.")
public record MaxVariance(
        @Default("4") @Doc("Completions to keep per group, >= 2. Smaller groups are kept whole.")
        int keep) implements GroupSelector {
    private static final Comparator<SampleSummary> BEST_FIRST =
            Comparator.comparingDouble(SampleSummary::reward).reversed().thenComparingInt(SampleSummary::sample);

    public MaxVariance {
        Check.that(keep >= 2, "keep", keep, "must be >= 2: a single reward has no variance");
    }

    @Override
    public List<Pick> select(GroupSummary group) {
        if (group.hasEqualRewards()) {
            return List.of();
        }
        List<SampleSummary> sorted = group.samples().stream().sorted(BEST_FIRST).toList();
        return IntStream.rangeClosed(0, Math.min(keep, sorted.size()))
                .mapToObj(highest -> ends(sorted, highest))
                .max(Comparator.comparingDouble(MaxVariance::spread))
                .orElseThrow()
                .stream()
                .map(sample -> Pick.of(group.id(), sample.sample()))
                .toList();
    }

    /** Returns the first {@code highest} completions, filled up to {@code keep} with the lowest-reward ones. */
    private List<SampleSummary> ends(List<SampleSummary> sorted, int highest) {
        int skipped = sorted.size() - Math.min(keep, sorted.size());
        return IntStream.range(0, sorted.size())
                .filter(index -> index < highest || index >= highest + skipped)
                .mapToObj(sorted::get)
                .toList();
    }

    /** Returns m² times the variance. It is exact for integer rewards, so ties compare as equal. */
    private static double spread(List<SampleSummary> best) {
        double lowest = best.get(best.size() - 1).reward();
        double sum = 0;
        double squares = 0;
        for (SampleSummary sample : best) {
            double above = sample.reward() - lowest;
            sum += above;
            squares += above * above;
        }
        return best.size() * squares - sum * sum;
    }
}
