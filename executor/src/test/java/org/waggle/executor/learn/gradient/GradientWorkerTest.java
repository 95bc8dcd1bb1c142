package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.executor.learn.objective.KlEstimator.K3;

import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.CorrectionRecipe;
import org.waggle.common.spi.Objective;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenLoss;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.ClippedRatio;
import org.waggle.executor.learn.objective.ClippedSequenceRatio;
import org.waggle.executor.learn.objective.ClippedWeight;
import org.waggle.executor.learn.objective.CrossEntropy;
import org.waggle.executor.learn.objective.EntropyBonus;
import org.waggle.executor.learn.objective.PolicyGradient;
import org.waggle.executor.learn.objective.SoftClippedRatio;
import org.waggle.executor.learn.objective.TwoSidedClip;
import org.waggle.executor.model.architecture.LlamaConfig;

class GradientWorkerTest {
    private static final int TOKENS = 5;
    private static final Aggregation MEAN = Aggregation.TOKEN_MEAN;
    private static final Objective GRPO = new ClippedRatio(MEAN, 0.2, 0.2, 0, false, K3);
    private static final TextShape SHAPE = new LlamaConfig(37, 32, 48, 2, 4, 2, 8, 256, 10000, 1e-5, true).shape();
    private static final Policy POLICY = TestPolicies.random(SHAPE, 0.3);

    /** Only the second group has advantages, and one of its completions has none. */
    private static final List<TrainingItem> ITEMS = Stream.of(group(0, 0, 0), group(1, 1, 0, -1), group(2, 0, 0))
            .flatMap(List::stream)
            .toList();

    private record Outcome(int backpropagatedTokens, float[] gradient, WeightedSums metrics) {}

    @AfterAll
    static void closeThePolicy() {
        POLICY.close();
    }

    static List<Objective> weightedByAdvantages() {
        return List.of(
                GRPO,
                new ClippedSequenceRatio(Aggregation.SEQUENCE_MEAN, 0.2, 0.2, 0, false, true, K3),
                new ClippedWeight(MEAN, 2, 0, false, K3),
                new SoftClippedRatio(MEAN, 1, 1.05, 0, false, K3),
                new TwoSidedClip(MEAN, 0.2, 0.2, 2, 0, false, K3),
                new PolicyGradient(MEAN));
    }

    static List<Objective> withOtherTerms() {
        return List.of(
                new ClippedRatio(MEAN, 0.2, 0.2, 0.1, false, K3),
                new EntropyBonus(GRPO, 0.1, MEAN),
                new CrossEntropy());
    }

    @ParameterizedTest
    @MethodSource("weightedByAdvantages")
    @Tag("slow")
    void skippingGroupsWithoutAdvantagesKeepsTheGradientAndEveryMetric(Objective objective) {
        Outcome skipping = train(objective, ITEMS);
        // The same loss, as a user's objective that promises nothing about its gradient.
        Outcome whole = train((item, sequences, totals) -> objective.loss(item, sequences, totals), ITEMS);

        assertThat(skipping.backpropagatedTokens()).isEqualTo(3 * TOKENS);
        assertThat(whole.backpropagatedTokens()).isEqualTo(7 * TOKENS);
        assertThat(IntStream.range(0, whole.gradient().length).anyMatch(i -> Math.abs(whole.gradient()[i]) > 1e-2))
                .isTrue();
        assertThat(skipping.gradient()).containsExactly(whole.gradient(), within(1e-6f));
        assertThat(skipping.metrics().means())
                .containsKeys("entropy", "ratio/mean", "sampling/logp_difference/mean")
                .containsOnlyKeys(whole.metrics().means().keySet());
        whole.metrics()
                .means()
                .forEach((name, mean) -> assertThat(skipping.metrics().means().get(name))
                        .as(name)
                        .isCloseTo(mean, within(1e-5)));
        assertThat(skipping.metrics().maxima().get("sampling/logp_difference/max"))
                .isCloseTo(whole.metrics().maxima().get("sampling/logp_difference/max"), within(1e-5));
    }

    @ParameterizedTest
    @MethodSource("withOtherTerms")
    void anObjectiveWithOtherTermsBackpropagatesEveryGroup(Objective objective) {
        assertThat(train(objective, ITEMS).backpropagatedTokens()).isEqualTo(7 * TOKENS);
    }

    @Test
    void aLaneWithoutAdvantagesHasAZeroGradientAndStillReportsItsEntropy() {
        Outcome outcome = train(GRPO, group(0, 0, 0));

        assertThat(outcome.backpropagatedTokens()).isZero();
        assertThat(outcome.gradient()).containsOnly(0);
        assertThat(outcome.metrics().means().get("entropy")).isPositive();
    }

    private static List<TrainingItem> group(int ordinal, float... advantages) {
        return IntStream.range(0, advantages.length)
                .mapToObj(sample -> {
                    int[] tokens = IntStream.range(0, TOKENS)
                            .map(token -> (11 * ordinal + 5 * sample + 3 * token) % 37)
                            .toArray();
                    boolean[] trained = new boolean[TOKENS];
                    Arrays.fill(trained, true);
                    TrainingSequence sequence = new TrainingSequence(
                            new int[] {ordinal, 7, 9}, tokens, filled(-4), filled(advantages[sample]), trained);
                    return new TrainingItem(new GroupId(1, 0, ordinal), new int[] {sample}, List.of(sequence), 1, 1);
                })
                .toList();
    }

    private static float[] filled(float value) {
        float[] values = new float[TOKENS];
        Arrays.fill(values, value);
        return values;
    }

    private static Outcome train(Objective objective, List<TrainingItem> items) {
        GradientWorker worker = new GradientWorker(
                Guarded.of("objective", objective, "rl", 600),
                new BatchTotals(7, 7, 7 * TOKENS, TOKENS),
                1,
                1024,
                GradientWorker.Ratios.RECORDED,
                new SamplerMismatch(new CorrectionRecipe.Truncated(2), SamplerMismatch.Trainer.CURRENT));
        try (Counting gradient = new Counting(POLICY.accumulator())) {
            WeightedSums metrics = worker.run(items, gradient, POLICY);
            return new Outcome(gradient.tokens, TestPolicies.floats(gradient.slice(0, gradient.size())), metrics);
        }
    }

    /** Counts the tokens that a real accumulator backpropagates. */
    private static final class Counting implements GradientAccumulator {
        private final GradientAccumulator sum;
        private int tokens;

        Counting(GradientAccumulator sum) {
            this.sum = sum;
        }

        @Override
        public TokenScores add(TokenBatch batch, double temperature, TokenLoss loss) {
            tokens += batch.scored();
            return sum.add(batch, temperature, loss);
        }

        @Override
        public Policy policy() {
            return sum.policy();
        }

        @Override
        public long size() {
            return sum.size();
        }

        @Override
        public FloatBuffer slice(long from, long to) {
            return sum.slice(from, to);
        }

        @Override
        public DeviceValues onDevice(long from, long to) {
            return sum.onDevice(from, to);
        }

        @Override
        public List<DeviceValues> pieces(long from, long to) {
            return sum.pieces(from, to);
        }

        @Override
        public void reset() {
            sum.reset();
        }

        @Override
        public void close() {
            sum.close();
        }
    }
}
