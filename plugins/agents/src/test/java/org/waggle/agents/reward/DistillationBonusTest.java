package org.waggle.agents.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Collections;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.agents.Played;
import org.waggle.executor.Examples;

@Tag("slow")
class DistillationBonusTest {
    private static final List<String> STATES = List.of("a", "b", "c", "d", "e", "f", "g", "h", "i");

    /** Returns each state's bonus before normalization, once the predictor has fitted 1, 2, 4, … visits. */
    private static double[] bonuses(double sigma) {
        DistillationBonus reward = new DistillationBonus(sigma, 64, 1e-2, 400, 0.99);
        List<String> visits = IntStream.range(0, STATES.size())
                .boxed()
                .flatMap(i -> Collections.nCopies(1 << i, STATES.get(i)).stream())
                .toList();
        byte[] state = Played.step(reward, new byte[0], 1, visits);
        double deviation = Bytes.read(state, DistillationBonus.State.class)
                .bonuses()
                .moments()
                .deviation();
        return DoubleStream.of(Played.scores(reward, state, STATES))
                .map(bonus -> bonus * deviation)
                .toArray();
    }

    /** A mean of 64 squared normals has a relative deviation of 0.18. */
    @Test
    void aFittedPredictorErrsBySigmaSquaredOverVisits() {
        double[] bonuses = bonuses(2);
        double slope = 0;
        for (int i = 0; i < bonuses.length; i++) {
            assertThat(bonuses[i] * (1 << i) / 4).isCloseTo(1, within(0.55));
            slope += (i - 4) * Math.log(bonuses[i]) / Math.log(2) / 60;
        }
        assertThat(slope).isCloseTo(-1, within(0.1));
    }

    @Test
    void withoutNoiseItForgetsTheCounts() {
        assertThat(DoubleStream.of(bonuses(0)).max().orElseThrow()).isLessThan(0.01);
    }

    @Test
    void withTheDefaultsAVisitedObservationEarnsLessThanANewOne() {
        DistillationBonus reward = new DistillationBonus(1, 64, 3e-4, 32, 0.99);
        byte[] state = new byte[0];
        assertThat(Played.scores(reward, state, List.of("hall"))).containsExactly(0);
        for (int step = 1; step <= 8; step++) {
            state = Played.step(reward, state, step, List.of("hall", "hall", "hall", "kitchen"));
        }
        double[] bonuses = Played.scores(reward, state, List.of("hall", "roof", ""));

        assertThat(bonuses[0]).isPositive().isLessThan(bonuses[1] / 2);
        assertThat(bonuses[2]).isZero();
    }

    @Test
    void singleTurnsAreRejected() {
        assertThatThrownBy(() -> new DistillationBonus(1, 64, 3e-4, 32, 0.99)
                        .score(Examples.group(Examples.PROBLEM, "2"), Examples.CONTEXT))
                .hasMessageStartingWith("Missing value: environment");
    }

    /** A predictor that hardly learns pays the same b twice, so the returns are b and 1.5 b, with deviation b / 4. */
    @Test
    void theBonusIsDividedByTheDeviationOfItsDiscountedSums() {
        DistillationBonus reward = new DistillationBonus(1, 64, 1e-12, 1, 0.5);
        byte[] state = Played.step(reward, new byte[0], 1, List.of("hall", "hall"));

        assertThat(Played.scores(reward, state, List.of("hall"))[0]).isCloseTo(4, within(1e-4));
    }
}
