package org.waggle.explore.nap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Job;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.explore.Jobs;
import org.waggle.explore.nap.CandidatePoints.Evaluation;
import org.waggle.explore.nap.Loss.Example;
import org.waggle.explore.nap.Optimizer.Decision;

class NapTest {
    private static final NeuralProcess PROCESS =
            NeuralProcess.of(new ModelSettings(8, 1, 2, 2), new double[][] {{0.1}, {0.5}, {0.9}}, 3);
    private static final Loss LOSS = new Loss(PROCESS, new TrainingSettings(1, 1, 1, 0.15, 0.5, 0.5, 2, 0.01), true);
    private static final double[] TABLE = {0.9, 0, 1};
    private static final EvaluationHistory FIRST = EvaluationHistory.EMPTY.with(0, 0.9);
    /** The value, then each point's acquisition logit and two bucket logits. */
    private static final float[] OUTPUT = {0.4f, 5, 1, 2, 0.2f, 0, 0, -0.3f, 0.5f, -1};

    /** Its best point is at one end, and the value at the other end shows which. */
    public record Slopes() implements BlackBox {
        @Override
        public double value(double[] x, int task) {
            return task % 2 == 0 ? x[0] : 1 - x[0];
        }
    }

    /** The regrets are 0.1 and 0, so the rewards are 1 / 2 and, at the floor, 2 / 2. */
    @Test
    void advantagesAreGaeOfTheLogRegret() {
        List<Example> examples = LOSS.examples(
                List.of(new Decision(EvaluationHistory.EMPTY, 0, 0, 0.2), new Decision(FIRST, 2, 0, 0.6)), TABLE);

        assertThat(examples.get(1).advantage()).isCloseTo(1 - 0.6, within(1e-12));
        assertThat(examples.get(0).advantage()).isCloseTo(0.5 + 0.5 * 0.6 - 0.2 + 0.25 * 0.4, within(1e-12));
        assertThat(examples.get(0).target()).isCloseTo(0.9, within(1e-12));
    }

    @ParameterizedTest
    @CsvSource({"0.4, 1.5", "0.2, 1.5", "0.2, -1", "0.8, -1"})
    void theDerivativesAgreeWithFiniteDifferences(double oldProbability, double advantage) {
        Example example = new Example(new Decision(FIRST, 2, Math.log(oldProbability), 0), TABLE, advantage, 0.7);
        ToDoubleFunction<double[]> loss = out -> {
            double ratio = 1 / (1 + Math.exp(out[4] - out[7])) / oldProbability;
            double surrogate = Math.min(ratio * advantage, Math.max(0.85, Math.min(1.15, ratio)) * advantage);
            double crossEntropy = (Math.log1p(Math.exp(out[6] - out[5])) + Math.log1p(Math.exp(out[8] - out[9]))) / 2;
            return -surrogate + (out[0] - 0.7) * (out[0] - 0.7) / 2 + 2 * crossEntropy;
        };

        float[] derivatives = LOSS.derivatives(List.of(example), new float[][] {OUTPUT})[0];

        for (int i = 0; i < OUTPUT.length; i++) {
            double[] up = IntStream.range(0, OUTPUT.length)
                    .mapToDouble(j -> OUTPUT[j])
                    .toArray();
            double[] down = up.clone();
            up[i] += 1e-5;
            down[i] -= 1e-5;
            assertThat((double) derivatives[i])
                    .isCloseTo((loss.applyAsDouble(up) - loss.applyAsDouble(down)) / 2e-5, within(1e-6));
        }
    }

    /** The two buckets have the centers 0.2 and 0.8. */
    @Test
    void expectedImprovementSumsOverTheBuckets() {
        assertThat(PROCESS.expectedImprovements(OUTPUT, 0.5)[1]).isCloseTo(0.5 * 0.3, within(1e-12));
    }

    @Test
    @Tag("slow")
    void theOutputsDependOnTheHistoryButNotOnItsOrder() {
        List<EvaluationHistory> histories =
                List.of(FIRST.with(1, 0), EvaluationHistory.EMPTY.with(1, 0).with(0, 0.9), FIRST.with(1, 0.7));

        try (TorchModule module =
                PROCESS.network().open(PROCESS.network().initial(new Seed(1)).weights())) {
            float[][] outputs = module.infer(PROCESS.inputs(histories));

            assertThat(outputs[0]).containsExactly(outputs[1], within(1e-5f));
            assertThat(Math.abs(outputs[0][PROCESS.column(2)] - outputs[2][PROCESS.column(2)]))
                    .isGreaterThan(1e-3f);
        }
    }

    @Test
    @Tag("slow")
    void itLearnsToFindTheOptimumOfNewTasksInTwoOfTwelvePoints() {
        List<Job.Report> reports = Jobs.run("""
            {type: nap, function: {type: java, class-name: %s}, dimensions: 1, source-tasks: 2, target-tasks: 2,
             candidates: 12, budget: 2, steps: 30, model: {width: 16, layers: 1, heads: 1, buckets: 8},
             training: {episodes: 32, learning-rate: 0.01}}\
            """.formatted(Slopes.class.getName()));

        assertThat(Jobs.last(reports, "eval/target/best-value")).isCloseTo(11.5 / 12, within(1e-12));
        assertThat(reports.get(29).evaluations())
                .map(row -> ((Evaluation) row).task())
                .containsExactly(2, 2, 3, 3);
    }
}
