package org.waggle.research.selector;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;

/**
 * Samples one completion per group from a softmax over the rewards, which models a noisy human choice:
 *
 * <pre>P(i) = exp(r_i / temperature) / Σ_j exp(r_j / temperature)</pre>
 *
 * Paper: the curation step of "Self-Consuming Generative Models with Curated Data Provably Optimize Human Preferences"
 * (arXiv:2407.09499), Luce's choice among K samples. With K = 1 the policy trains on its own unfiltered output.
 */
@Doc("Samples one completion per group from a softmax over rewards (Luce's choice rule).")
public record Luce(
        @Default("1")
        @Doc("Softmax temperature, > 0. Low values select the best completion; high values approach uniform sampling.")
        double temperature)
        implements Selector {
    public Luce {
        Check.positive("temperature", temperature);
    }

    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        return batch.stream()
                .filter(group -> !group.samples().isEmpty())
                .map(group -> Pick.of(
                        group.id(), drawn(group, context.seed().at(group.id().ordinal()))))
                .toList();
    }

    private int drawn(GroupSummary group, Seed seed) {
        double best = Arrays.stream(group.rewards()).max().orElseThrow();
        double[] weights = Arrays.stream(group.rewards())
                .map(reward -> Math.exp((reward - best) / temperature))
                .toArray();
        return group.samples().get(seed.among(weights)).sample();
    }
}
