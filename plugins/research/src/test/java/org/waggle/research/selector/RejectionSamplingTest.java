package org.waggle.research.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Seed;
import org.waggle.executor.Examples;

class RejectionSamplingTest {
    private static final Seed SEED = new Seed(5);

    private static List<Integer> accepted(double beta, int keep, Seed seed, double... rewards) {
        return new RejectionSampling(beta, keep)
                .accepted(Examples.summary(rewards).samples(), seed).stream()
                        .map(SampleSummary::sample)
                        .toList();
    }

    private static List<int[]> pairs(double beta, int keep, double... rewards) {
        RejectionSampling selector = new RejectionSampling(beta, keep);
        assertThat(selector.picksPairs()).isTrue();
        return selector.select(List.of(Examples.summary(rewards)), Examples.CONTEXT).stream()
                .map(Pick::samples)
                .toList();
    }

    /** Chance by chance: of rewards 0, 1 and ln 2 + 1 the last is always accepted if those before aren't. */
    @Test
    void theFirstPassAcceptsByTheDistanceFromTheBest() {
        int[] first = new int[3];
        int seeds = 20_000;
        for (int i = 0; i < seeds; i++) {
            first[accepted(1, 2, SEED.at(i), 0, 1, 1 + Math.log(2)).get(0)]++;
        }
        double worst = Math.exp(-1) / 2;
        assertThat((double) first[0] / seeds).isCloseTo(worst, within(0.015));
        assertThat((double) first[1] / seeds).isCloseTo((1 - worst) / 2, within(0.015));
    }

    /** Eight texts, each with its probability and reward, of which 64 are drawn again and again. */
    @Test
    @Tag("slow")
    void whatIsAcceptedIsDistributedAsTheTiltedPolicy() {
        double[] policy = {0.3, 0.2, 0.15, 0.12, 0.1, 0.08, 0.04, 0.01};
        double[] rewards = {0, 0.5, -0.5, 0.25, 1, 0.1, 0.75, -1};
        double beta = 0.5;
        double[] tilted = IntStream.range(0, policy.length)
                .mapToDouble(text -> policy[text] * Math.exp(rewards[text] / beta))
                .toArray();
        double all = Arrays.stream(tilted).sum();
        int[] first = new int[policy.length];
        int repeats = 20_000;
        for (int i = 0; i < repeats; i++) {
            Seed draws = SEED.at("policy").at(i);
            int[] texts = IntStream.range(0, 64)
                    .map(sample -> draws.at(sample).among(policy))
                    .toArray();
            double[] scored =
                    IntStream.of(texts).mapToDouble(text -> rewards[text]).toArray();
            first[texts[accepted(beta, 2, SEED.at("selector").at(i), scored).get(0)]]++;
        }
        double distance = IntStream.range(0, policy.length)
                        .mapToDouble(text -> Math.abs((double) first[text] / repeats - tilted[text] / all))
                        .sum()
                / 2;
        assertThat(distance).isLessThan(0.02);
    }

    @Test
    void nearZeroTheBestAreAccepted() {
        assertThat(accepted(1e-9, 3, SEED, 0.1, 0.9, 0.3, 0.8, 0.2)).containsExactly(1, 3, 2);
        // Of equals the first.
        assertThat(accepted(1e-9, 2, SEED, 1, 2, 2, 2)).containsExactly(1, 2);
    }

    @Test
    void aLargeBetaAcceptsAny() {
        assertThat(accepted(1e12, 3, SEED, 0.1, 0.9, 0.3, 0.8)).containsExactly(0, 1, 2);
    }

    @Test
    void itEndsWhereNoneIsLeft() {
        assertThat(accepted(0.5, 8, SEED, 3, 1, 2)).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(accepted(0.5, 8, SEED, -1e300, 1e300)).containsExactly(1, 0);
        assertThat(accepted(0.5, 8, SEED)).isEmpty();
    }

    @Test
    void everyTwoMakeAPairWithTheBetterFirst() {
        double[] rewards = {0.1, 0.9, 0.3, 0.8, 0.2, 0.7};
        List<int[]> pairs = pairs(0.5, 5, rewards);
        assertThat(pairs)
                .hasSize(2)
                .allSatisfy(pair -> assertThat(rewards[pair[0]]).isGreaterThan(rewards[pair[1]]));
        assertThat(pairs.stream().flatMapToInt(IntStream::of)).doesNotHaveDuplicates();
    }

    @Test
    void equalRewardsPreferNothing() {
        assertThat(pairs(0.5, 8, 1, 1, 1, 1)).isEmpty();
        assertThat(pairs(0.5, 8, 1)).isEmpty();
        assertThat(pairs(0.5, 8)).isEmpty();
    }

    @Test
    void settingsThatAcceptNothingAreRefused() {
        assertThatThrownBy(() -> new RejectionSampling(0, 8)).hasMessage("Invalid beta: 0.0 (must be > 0)");
        assertThatThrownBy(() -> new RejectionSampling(1, 1)).hasMessage("Invalid keep: 1 (must be >= 2)");
    }
}
