package org.waggle.research.selector;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.learn.advantage.GroupMean;

/**
 * Selects the n of the batch's m completions that maximize advantage variance; the fraction n / m follows a linear
 * schedule. They are the k highest and the n - k lowest. With the advantages A in descending order:
 *
 * <pre>k = argmax Var(A_1, …, A_k, A_(m-n+k+1), …, A_m)</pre>
 *
 * <p>Paper: the sample-level selection of D³S (arXiv:2509.22115). Advantages come from {@code group-mean} with its
 * defaults, and ties are broken at random. The paper's fractions are unpublished, so the defaults are a guess.
 */
@Doc("Trains on the subset of the batch that maximizes advantage variance. Its size follows a schedule (D3S).")
public record AdvantageVariance(
        @Default("0.25") @Doc("Fraction of completions kept at the start of the phase, in (0, 1].")
        double firstShare,

        @Default("0.75") @Doc("Fraction kept at the end of the phase, in (0, 1].")
        double lastShare)
        implements Selector {
    private static final GroupMean ADVANTAGE = new GroupMean(GroupMean.Deviation.SAMPLE, 1e-4);

    public AdvantageVariance {
        Check.that(firstShare > 0 && firstShare <= 1, "first-share", firstShare, "must be in (0, 1]");
        Check.that(lastShare > 0 && lastShare <= 1, "last-share", lastShare, "must be in (0, 1]");
    }

    private record Sample(GroupId group, int sample, double advantage, long draw) {}

    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        List<Sample> sorted = new ArrayList<>();
        batch.forEach(group -> sorted.addAll(samples(group, context.seed())));
        sorted.sort(Comparator.comparingDouble(Sample::advantage).reversed().thenComparingLong(Sample::draw));
        double share = context.between(firstShare, lastShare);
        int wanted = (int) Math.round(share * sorted.size());
        int highest = highest(sorted.stream().mapToDouble(Sample::advantage).toArray(), wanted);
        List<Sample> picked = new ArrayList<>(sorted.subList(0, highest));
        picked.addAll(sorted.subList(sorted.size() - wanted + highest, sorted.size()));
        return picked.stream()
                .map(sample -> Pick.of(sample.group(), sample.sample()))
                .toList();
    }

    private static List<Sample> samples(GroupSummary group, Seed seed) {
        double[] advantages = ADVANTAGE.advantages(group.rewards());
        List<Sample> samples = new ArrayList<>();
        for (int index = 0; index < advantages.length; index++) {
            int sample = group.samples().get(index).sample();
            samples.add(new Sample(
                    group.id(),
                    sample,
                    advantages[index],
                    seed.at(group.id().ordinal()).at(sample).bits()));
        }
        return samples;
    }

    /**
     * Returns the smallest k that maximizes the variance of the k highest and {@code wanted - k} lowest values.
     *
     * @param sorted in descending order
     */
    static int highest(double[] sorted, int wanted) {
        double sum = 0;
        double squares = 0;
        for (int index = sorted.length - wanted; index < sorted.length; index++) {
            sum += sorted[index];
            squares += sorted[index] * sorted[index];
        }
        int best = 0;
        double max = wanted * squares - sum * sum;
        for (int count = 1; count <= wanted; count++) {
            double in = sorted[count - 1];
            double out = sorted[sorted.length - wanted + count - 1];
            sum += in - out;
            squares += in * in - out * out;
            double spread = wanted * squares - sum * sum;
            if (spread > max) {
                best = count;
                max = spread;
            }
        }
        return best;
    }
}
