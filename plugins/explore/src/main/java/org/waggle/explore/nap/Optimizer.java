package org.waggle.explore.nap;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.explore.nap.Nap.Acquisition;

/**
 * Optimizes black-box functions with fixed network weights. Floating-point rounding depends on the batch, so batches
 * must not depend on Spark's partitioning.
 */
record Optimizer(NeuralProcess process, float[] weights, Acquisition acquisition) implements Serializable {
    /**
     * A function to optimize.
     *
     * @param values returns a candidate's scaled value
     */
    record Problem(IntToDoubleFunction values, Seed seed) {}

    /**
     * A choice of a point.
     *
     * @param before the history that it was made on
     * @param logProbability of the point under the policy
     * @param baseline the value head's estimate of the return
     */
    record Decision(EvaluationHistory before, int point, double logProbability, double baseline)
            implements Serializable {}

    /** Whether the learned policy samples or takes its best point. The baselines explore at random. */
    enum Mode {
        EXPLORE,
        GREEDY
    }

    /** Optimizes the functions in one batch, and returns the {@code budget} choices of points made for each. */
    List<List<Decision>> run(List<Problem> problems, Mode mode) {
        List<EvaluationHistory> histories =
                new ArrayList<>(Collections.nCopies(problems.size(), EvaluationHistory.EMPTY));
        List<List<Decision>> decisions =
                problems.stream().<List<Decision>>map(any -> new ArrayList<>()).toList();
        try (TorchModule module = process.network().open(weights)) {
            for (int time = 0; time < process.budget(); time++) {
                float[][] outputs = module.infer(process.inputs(histories));
                for (int row = 0; row < outputs.length; row++) {
                    Problem problem = problems.get(row);
                    Decision decision = decide(
                            histories.get(row),
                            outputs[row],
                            mode,
                            problem.seed().at(time));
                    decisions.get(row).add(decision);
                    histories.set(
                            row,
                            decision.before()
                                    .with(decision.point(), problem.values().applyAsDouble(decision.point())));
                }
            }
        }
        return decisions;
    }

    private Decision decide(EvaluationHistory history, float[] output, Mode mode, Seed seed) {
        boolean isRandom =
                acquisition == Acquisition.RANDOM || (acquisition != Acquisition.LEARNED && mode == Mode.EXPLORE);
        double[] scores;
        if (isRandom) {
            scores = new double[process.points().length];
        } else {
            scores = acquisition == Acquisition.LEARNED
                    ? process.acquisitions(output)
                    : process.expectedImprovements(output, history.best());
        }
        double[] masked = history.masked(scores);
        int point = isRandom || mode == Mode.EXPLORE ? Softmax.draw(masked, 1, seed) : Softmax.argmax(masked);
        return new Decision(history, point, masked[point] - Softmax.logSum(masked), output[0]);
    }
}
