package org.waggle.research.selector;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;

/**
 * Builds preference pairs from completions distributed as the KL-regularized optimal policy, where π is the sampling
 * policy:
 *
 * <pre>π*(y) ∝ π(y) exp(r(y) / beta)</pre>
 *
 * <p>Each completion of a group is accepted with probability exp((r - highest remaining r) / beta), in repeated passes,
 * until enough are accepted or none remain. Accepted completions are paired at random, the better one first. Tied pairs
 * are dropped.
 *
 * <p>Paper: RSO (arXiv:2309.06657, algorithm 1 and first-round ranking). The paper deduplicates texts; we do not,
 * because that would discard the frequencies of short answers. A beta near 0 accepts only the best completions, and a
 * large one accepts any.
 */
@Doc("Builds preference pairs by statistical rejection sampling from the KL-regularized optimal policy (RSO).")
public record RejectionSampling(
        @Default("0.5")
        @Doc("Reward temperature, > 0. Low values accept only the best completions; high values accept any.")
        double beta,

        @Default("8") @Doc("Completions to accept per group, >= 2. Every two form a pair.")
        int keep)
        implements Selector {
    public RejectionSampling {
        Check.positive("beta", beta);
        Check.that(keep >= 2, "keep", keep, "must be >= 2");
    }

    @Override
    public boolean picksPairs() {
        return true;
    }

    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        return batch.stream()
                .flatMap(group -> pairs(group, context.seed().at(group.id().ordinal())).stream())
                .toList();
    }

    private List<Pick> pairs(GroupSummary group, Seed seed) {
        List<SampleSummary> dealt = new ArrayList<>(accepted(group.samples(), seed.at("accept")));
        // Shuffle: early passes accept the best completions, so the order is not random.
        dealt.sort(Comparator.comparingLong(
                sample -> seed.at("deal").at(sample.sample()).bits()));
        return IntStream.range(0, dealt.size() / 2)
                .mapToObj(pair -> dealt.subList(2 * pair, 2 * pair + 2))
                .filter(pair -> pair.get(0).reward() != pair.get(1).reward())
                .map(pair -> new Pick(group.id(), betterFirst(pair), 1, 1))
                .toList();
    }

    private static int[] betterFirst(List<SampleSummary> pair) {
        return pair.stream()
                .sorted(Comparator.comparingDouble(SampleSummary::reward).reversed())
                .mapToInt(SampleSummary::sample)
                .toArray();
    }

    /** Returns the accepted completions in order of acceptance: {@code keep} of them, or all if there are fewer. */
    List<SampleSummary> accepted(List<SampleSummary> samples, Seed seed) {
        List<SampleSummary> left = new ArrayList<>(samples);
        List<SampleSummary> accepted = new ArrayList<>();
        for (int pass = 0; accepted.size() < keep && !left.isEmpty(); pass++) {
            Seed draws = seed.at(pass);
            double best = left.stream().mapToDouble(SampleSummary::reward).max().orElseThrow();
            List<SampleSummary> passed = left.stream()
                    .filter(sample -> draws.at(sample.sample()).uniform() < Math.exp((sample.reward() - best) / beta))
                    .limit(keep - accepted.size())
                    .toList();
            accepted.addAll(passed);
            left.removeAll(passed);
        }
        return accepted;
    }
}
