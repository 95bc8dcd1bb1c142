package org.waggle.executor.learn.advantage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.SequenceAdvantage;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.Examples;
import org.waggle.executor.Golden;
import org.waggle.executor.LocalBatch;
import org.waggle.executor.learn.advantage.GroupMean.Deviation;

class AdvantagesTest {
    private static final GroupMean CENTRED = new GroupMean(Deviation.NONE, 1e-4);
    private static final GroupMean SAMPLE = new GroupMean(Deviation.SAMPLE, 1e-4);
    private static final GroupMean POPULATION = new GroupMean(Deviation.POPULATION, 1e-6);
    private static final LeaveOneOut LEAVE_ONE_OUT = new LeaveOneOut(0);

    static Stream<Arguments> conventions() {
        return Stream.of(
                Arguments.of("group_mean", CENTRED),
                Arguments.of("grpo_sample_std", SAMPLE),
                Arguments.of("grpo_population_std", POPULATION),
                Arguments.of("rloo", LEAVE_ONE_OUT));
    }

    @ParameterizedTest
    @MethodSource("conventions")
    void advantagesAgreeWithTheReference(String convention, SequenceAdvantage estimator) {
        JsonNode cases = Golden.json("advantages.json").get("cases");
        StreamSupport.stream(cases.spliterator(), false)
                .filter(row -> !row.get(convention).isNull())
                .forEach(row -> assertThat(estimator.advantages(Golden.numbers(row.get("rewards"))))
                        .as("%s of %s", convention, row.get("rewards"))
                        .containsExactly(Golden.numbers(row.get(convention)), within(1e-9)));
    }

    /** The backward pass is skipped only for advantages that are exactly 0. */
    @ParameterizedTest
    @MethodSource("conventions")
    void equalRewardsLeaveNoRoundingResidue(String convention, SequenceAdvantage estimator) {
        for (int size = 1; size <= 16; size++) {
            for (double reward : new double[] {0.1, 0.7, -1.3}) {
                double[] rewards = new double[size];
                Arrays.fill(rewards, reward);
                assertThat(estimator.advantages(rewards))
                        .as("%s of %d rewards of %s", convention, size, reward)
                        .containsOnly(0);
            }
        }
    }

    @Test
    void groupMeanCentresAndDividesByTheDeviation() {
        // Mean 2, sample variance (4 + 0 + 4) / 2 = 4, population variance 8/3.
        assertThat(CENTRED.advantages(new double[] {0, 2, 4})).containsExactly(-2, 0, 2);
        assertThat(SAMPLE.advantages(new double[] {0, 2, 4})).containsExactly(new double[] {-1, 0, 1}, within(1e-4));
        assertThat(POPULATION.advantages(new double[] {0, 2, 4}))
                .containsExactly(new double[] {-Math.sqrt(1.5), 0, Math.sqrt(1.5)}, within(1e-5));
    }

    @Test
    void leaveOneOutComparesWithTheOthers() {
        // 3 against the mean of 0 and 3; 0 against the mean of 3 and 3.
        assertThat(LEAVE_ONE_OUT.advantages(new double[] {3, 0, 3})).containsExactly(1.5, -3, 1.5);
    }

    @Test
    void equalRewardsGiveZeroAdvantage() {
        for (SequenceAdvantage estimator : new SequenceAdvantage[] {CENTRED, SAMPLE, POPULATION, LEAVE_ONE_OUT}) {
            assertThat(estimator.advantages(new double[] {0.3, 0.3, 0.3}))
                    .containsExactly(new double[3], within(1e-12));
        }
    }

    @Test
    void aGroupOfOneHasNoAdvantage() {
        for (SequenceAdvantage estimator : new SequenceAdvantage[] {CENTRED, SAMPLE, POPULATION, LEAVE_ONE_OUT}) {
            assertThat(estimator.advantages(new double[] {5})).containsExactly(0);
            assertThat(estimator.smallestGroup()).isEqualTo(2);
        }
    }

    @Test
    void noAdvantageIsOneWhateverTheReward() {
        assertThat(new NoAdvantage().advantages(new double[] {0, -7})).containsExactly(1, 1);
        assertThat(new NoAdvantage().smallestGroup()).isEqualTo(1);
    }

    @Test
    void everyTokenOfACompletionHasItsAdvantage() {
        // Completions of 1 and 2 tokens.
        assertThat(CENTRED.estimate(Examples.scored(0, 1))).isDeepEqualTo(new float[][] {{-0.5f}, {0.5f, 0.5f}});
    }

    @Test
    void onlyTokensOfHighEntropyKeepTheirAdvantage() {
        TopEntropyTokens half = new TopEntropyTokens(0.5, CENTRED);
        ScoredGroup near = Examples.withEntropies(2, 0.5f, 3, 1);
        ScoredGroup far = Examples.withEntropies(9, 8, 7, 6);
        // Of one group 2 and 3 are the upper half, of both none of them is.
        assertThat(half.fittedTo(new LocalBatch(List.of(near)), Examples.CONTEXT)
                        .estimate(near))
                .isDeepEqualTo(new float[][] {{-0.5f}, {0, 0.5f, 0}});
        assertThat(half.fittedTo(new LocalBatch(List.of(near, far)), Examples.CONTEXT)
                        .estimate(near))
                .isDeepEqualTo(new float[][] {{0}, {0, 0, 0}});
        assertThat(half.smallestGroup()).isEqualTo(2);
        assertThatThrownBy(() -> new TopEntropyTokens(1, CENTRED)).hasMessage("Invalid share: 1.0 (must be in (0, 1))");
    }

    @Test
    void epsilonMustBePositive() {
        assertThatThrownBy(() -> new GroupMean(Deviation.SAMPLE, 0))
                .hasMessage("Invalid epsilon: 0.0 (must be > 0: equal rewards have a standard deviation of 0)");
    }

    @Test
    void theWholeBatchIsStandardized() {
        // Of 0, 0, 1, 3 the mean is 1 and the deviation the root of 1.5.
        SequenceAdvantage fitted = (SequenceAdvantage) new BatchMean(1e-12)
                .fittedTo(new LocalBatch(List.of(Examples.scored(0, 0), Examples.scored(1, 3))), Examples.CONTEXT);

        assertThat(fitted.advantages(new double[] {1, 3}))
                .containsExactly(new double[] {0, 2 / Math.sqrt(1.5)}, within(1e-9));
    }

    @Test
    void aConstantIsTakenOff() {
        assertThat(new ConstantBaseline(0.5).advantages(new double[] {0, 1})).containsExactly(-0.5, 0.5);
    }

    @Test
    void aRunningMeanIsThatOfAllRewardsOfThePhase() {
        RunningMean running = new RunningMean();
        LocalBatch first = new LocalBatch(List.of(Examples.scored(0, 0), Examples.scored(2, 2)));
        LocalBatch second = new LocalBatch(List.of(Examples.scored(5, 5)));
        assertThat(((SequenceAdvantage) running.fittedTo(first, Examples.CONTEXT)).advantages(new double[] {0, 2}))
                .containsExactly(-1, 1);

        // Of 0, 0, 2, 2, 5, 5 the mean is 7/3, the variance 14/3 - ... = (58 - 6 * 49/9) / 6.
        StepContext later = Examples.CONTEXT.with(running.stateAfter(first.groups(), Examples.CONTEXT));
        double deviation = Math.sqrt((58 - 6 * 49 / 9.0) / 6);
        assertThat(((SequenceAdvantage) running.fittedTo(second, later)).advantages(new double[] {5}))
                .containsExactly(new double[] {(5 - 7 / 3.0) / deviation}, within(1e-12));
        assertThat(new TopEntropyTokens(0.5, running).stateAfter(second.groups(), later))
                .isEqualTo(running.stateAfter(second.groups(), later))
                .containsEntry("count", 6.0);
    }

    @Test
    void equalRewardsSoFarAreDividedByOne() {
        AdvantageEstimator fitted =
                new RunningMean().fittedTo(new LocalBatch(List.of(Examples.scored(3, 3))), Examples.CONTEXT);
        assertThat(((SequenceAdvantage) fitted).advantages(new double[] {3, 4})).containsExactly(0, 1);
    }
}
