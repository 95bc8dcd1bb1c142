package org.waggle.research.selector;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;

/**
 * Resamples each group with replacement, favouring the extreme rewards, where a reward model is most reliable. Each of
 * N completions, ranked by reward, is sampled with probability
 *
 * <pre>
 * best-and-random  1/2 for the best, 1 / (2 (N - 1)) for each other
 * best-and-worst   1/2 for the best, 1/2 for the worst
 * power            ∝ |r - mean r|^power
 * </pre>
 *
 * <p>Ties share the probability of their ranks, so a zero-variance group is sampled uniformly. A completion sampled
 * twice is trained on twice. Advantages are computed over the whole group.
 *
 * <p>Paper: PF-PPO (arXiv:2409.06957). It takes powers of the normalised r itself. We subtract the group mean, because
 * a reward model's scores are only meaningful relative to others for the same problem.
 */
@Doc("Resamples each group with replacement, favouring extreme rewards, where reward models are most"
        + " reliable (PF-PPO).")
public record PolicyFiltration(
        @Default("best-and-random")
        @Doc("Resampling strategy: best-and-random favours the best, best-and-worst takes only the extremes, power"
                + " favours rewards far from the mean.")
        Filter filter,

        @Default("5") @Doc("Samples per group, >= 1.") int draws,

        @Default("2") @Doc("Exponent of the distance from the mean reward in the power filter, > 0.")
        double power)
        implements Selector {
    /** The resampling strategy. */
    public enum Filter {
        /** Samples the best completion as often as all others together. */
        BEST_AND_RANDOM,
        /** Samples only the best and the worst completion. */
        BEST_AND_WORST,
        /** Favours rewards far from the mean. */
        POWER
    }

    public PolicyFiltration {
        Check.that(draws >= 1, "draws", draws, "must be >= 1");
        Check.positive("power", power);
    }

    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        return batch.stream()
                .filter(group -> !group.samples().isEmpty())
                .flatMap(group -> drawn(group, context.seed().at(group.id().ordinal())).stream())
                .toList();
    }

    private List<Pick> drawn(GroupSummary group, Seed seed) {
        double[] weights = weights(group.rewards());
        return IntStream.range(0, draws)
                .map(draw -> seed.at(draw).among(weights))
                .mapToObj(
                        index -> Pick.of(group.id(), group.samples().get(index).sample()))
                .toList();
    }

    /** Returns the unnormalized sampling probabilities, [completions]. */
    public double[] weights(double[] rewards) {
        if (Arrays.stream(rewards).distinct().count() == 1) {
            return Arrays.stream(rewards).map(reward -> 1).toArray();
        }
        return filter == Filter.POWER ? byDistance(rewards) : byRank(rewards);
    }

    private double[] byDistance(double[] rewards) {
        double mean = Arrays.stream(rewards).average().orElseThrow();
        double[] distances =
                Arrays.stream(rewards).map(reward -> Math.abs(reward - mean)).toArray();
        // Divide by the largest distance so that the power cannot overflow.
        double furthest = Arrays.stream(distances).max().orElseThrow();
        return Arrays.stream(distances)
                .map(distance -> Math.pow(distance / furthest, power))
                .toArray();
    }

    /** Returns weights by rank. Tied completions get the mean weight of the ranks they span. */
    private double[] byRank(double[] rewards) {
        return Arrays.stream(rewards)
                .map(reward -> {
                    long better = Arrays.stream(rewards)
                            .filter(other -> other > reward)
                            .count();
                    long equal = Arrays.stream(rewards)
                            .filter(other -> other == reward)
                            .count();
                    return LongStream.range(better, better + equal)
                            .mapToDouble(rank -> ofRank(rank, rewards.length))
                            .average()
                            .orElseThrow();
                })
                .toArray();
    }

    /** Returns twice the probability of a zero-based rank. */
    private double ofRank(long rank, int size) {
        if (rank == 0) {
            return 1;
        }
        return filter == Filter.BEST_AND_RANDOM ? 1.0 / (size - 1) : rank == size - 1 ? 1 : 0;
    }
}
