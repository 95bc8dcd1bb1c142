package org.waggle.research.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;
import org.waggle.research.reward.HeadPosterior.Comparison;

class HeadPosteriorTest {
    private static final int DIMENSIONS = 12;
    private static final double RIDGE = 0.1;

    @Test
    void oneDimensionMatchesTheFormulas() {
        // Three of four labels prefer the first, so without a prior σ(1 + 2θ) = 3/4.
        List<Comparison> labels = DoubleStream.of(1, 1, 1, 0)
                .mapToObj(label -> new Comparison(new double[] {2}, 1, label))
                .toList();

        HeadPosterior posterior = HeadPosterior.prior(1, 1e-9).after(List.of(), labels, 1e-9);

        assertThat(posterior.mean()[0]).isCloseTo((Math.log(3) - 1) / 2, within(1e-6));
        // The precision is 4 × 2² / 4.
        assertThat(posterior.disagreement(new double[] {1})).isCloseTo(1 / Math.sqrt(Math.PI), within(1e-6));
    }

    @Test
    void disagreementIsTheMeanGapBetweenSamples() {
        HeadPosterior posterior =
                HeadPosterior.prior(DIMENSIONS, RIDGE).after(List.of(), pairs(new Seed(1), 30), RIDGE);
        double[] pair = pairs(new Seed(2), 1).get(0).difference();

        double gap = IntStream.range(0, 20_000)
                .mapToObj(i -> HeadPosterior.plus(
                        posterior.sample(new Seed(3).at(i)), -1, posterior.sample(new Seed(4).at(i))))
                .mapToDouble(difference -> Math.abs(HeadPosterior.dot(difference, pair)))
                .average()
                .orElseThrow();

        assertThat(gap / posterior.disagreement(pair)).isCloseTo(1, within(0.02));
    }

    @Test
    void gatedQueriesRankBetterThanEquallyManyRandomOnes() {
        List<Comparison> stream = pairs(new Seed(1), 2000);
        PosteriorState gated = new PosteriorState(new byte[0]);
        for (Comparison pair : stream) {
            if (gated.posterior(DIMENSIONS, RIDGE).disagreement(pair.difference()) > 1.5) {
                gated = gated.after(List.of(pair), RIDGE);
            }
        }
        PosteriorState random = new PosteriorState(new byte[0]).after(stream.subList(0, gated.labels()), RIDGE);

        assertThat(gated.labels()).isLessThan(stream.size() / 10);
        assertThat(accuracy(gated)).isGreaterThan(accuracy(random) + 0.02);
    }

    @Test
    void aFailedQueryIsCountedButTeachesNothing() {
        List<Comparison> labelled = pairs(new Seed(1), 5);
        PosteriorState before = new PosteriorState(new byte[0]).after(labelled, RIDGE);
        double[] pair = labelled.get(0).difference();
        byte[] failed = PosteriorState.encode(new Comparison(pair, 0, Double.NaN).values());

        PosteriorState after = before.after(List.of(PosteriorState.comparison(failed)), RIDGE);

        assertThat(after.queries()).isEqualTo(6);
        assertThat(after.labels()).isEqualTo(5);
        assertThat(after.posterior(DIMENSIONS, RIDGE).disagreement(pair))
                .isEqualTo(before.posterior(DIMENSIONS, RIDGE).disagreement(pair));
    }

    private static double accuracy(PosteriorState state) {
        double[] mean = state.posterior(DIMENSIONS, RIDGE).mean();
        return pairs(new Seed(9), 4000).stream()
                .mapToDouble(pair -> (HeadPosterior.dot(mean, pair.difference()) > 0) == (pair.label() == 1) ? 1 : 0)
                .average()
                .orElseThrow();
    }

    /** Feature i occurs with probability 1 / (i + 1), and the rare ones matter most. */
    private static List<Comparison> pairs(Seed seed, int count) {
        return IntStream.range(0, count)
                .mapToObj(pair -> IntStream.range(0, DIMENSIONS)
                        .mapToDouble(i -> seed.at(pair).at(i).uniform() < 1.0 / (i + 1)
                                ? seed.at(pair).at(i).normal()
                                : 0)
                        .toArray())
                .map(x -> new Comparison(
                        x,
                        0,
                        IntStream.range(0, DIMENSIONS)
                                                .mapToDouble(i -> (i + 1) * x[i])
                                                .sum()
                                        > 0
                                ? 1
                                : 0))
                .toList();
    }
}
