package org.waggle.research.allocator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.StepContext;

/**
 * Samples a few pilot completions per problem, then more where they reduce gradient variance most. Of N additional
 * completions, problem i gets
 *
 * <pre>n_i = N g_i / Σ g,  g_i = G_i / sqrt(p_i + alpha / p_i^(beta - 1))</pre>
 *
 * where p_i is the fraction of its pilot completions that are correct, and G_i is the mean gradient norm of the correct
 * ones. So hard problems get more, but unsolved ones get none. Pilot completions are trained on too, since the policy
 * has not changed.
 *
 * <p>Paper: GVM (arXiv:2505.02391, equation 9), whose code also differentiates the log-probability with respect to the
 * last layer only. Counts are rounded by the largest remainder method.
 */
@Doc("Samples a pilot group per prompt, then allocates more completions to minimize gradient variance (GVM).")
public record GradientVariance(
        @Default("8") @Doc("Pilot completions per prompt.") int probe,

        @Default("8") @Doc("Average number of additional completions per prompt.")
        int samples,

        @Default("true") @Doc("Whether to use gradient norms; false allocates by difficulty alone and saves a pass.")
        boolean gradients,

        @Default("1e-3") @Doc("Strength of the penalty on very hard prompts, >= 0.")
        double alpha,

        @Default("2") @Doc("Exponent of the penalty on very hard prompts, >= 1.")
        double beta,

        @Default("0") @Doc("Reward above which a completion is correct.")
        double threshold)
        implements Allocator {
    public GradientVariance {
        Check.that(probe >= 1, "probe", probe, "must be >= 1");
        Check.that(samples >= 1, "samples", samples, "must be >= 1");
        Check.nonNegative("alpha", alpha);
        Check.that(beta >= 1 && Double.isFinite(beta), "beta", beta, "must be >= 1");
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
    }

    @Override
    public boolean usesGradientNorms(int round) {
        return gradients && round == 0;
    }

    @Override
    public List<Allotment> next(int problems, List<List<GroupSummary>> drawn, StepContext context) {
        return switch (drawn.size()) {
            case 0 ->
                IntStream.range(0, problems)
                        .mapToObj(problem -> new Allotment(problem, probe))
                        .toList();
            case 1 -> further(problems, drawn.get(0));
            default -> List.of();
        };
    }

    private List<Allotment> further(int problems, List<GroupSummary> probes) {
        double[] gains = new double[problems];
        probes.forEach(group -> gains[group.id().ordinal()] = gain(group.samples()));
        int[] shares = shares(gains, samples * problems);
        return IntStream.range(0, problems)
                .filter(problem -> shares[problem] > 0)
                .mapToObj(problem -> new Allotment(problem, shares[problem]))
                .toList();
    }

    private double gain(List<SampleSummary> seen) {
        List<SampleSummary> right =
                seen.stream().filter(sample -> sample.reward() > threshold).toList();
        if (right.isEmpty()) {
            return 0;
        }
        double norm = right.stream()
                .mapToDouble(sample -> gradients ? sample.gradientNorm() : 1)
                .average()
                .orElseThrow();
        double share = (double) right.size() / seen.size();
        return norm / Math.sqrt(share + alpha / Math.pow(share, beta - 1));
    }

    /** Splits {@code total} into integers proportional to the gains. Returns all zeros if all gains are 0. */
    static int[] shares(double[] gains, int total) {
        double sum = Arrays.stream(gains).sum();
        int[] shares = new int[gains.length];
        if (sum <= 0) {
            return shares;
        }
        List<Integer> order = new ArrayList<>();
        int left = total;
        for (int i = 0; i < gains.length; i++) {
            shares[i] = (int) Math.floor(total * gains[i] / sum);
            left -= shares[i];
            order.add(i);
        }
        order.sort(Comparator.comparingDouble((Integer i) -> shares[i] - total * gains[i] / sum));
        order.subList(0, left).forEach(i -> shares[i]++);
        return shares;
    }
}
