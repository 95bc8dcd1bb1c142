package org.waggle.explore.nap;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Softmax;
import org.waggle.explore.nap.Optimizer.Decision;

/**
 * The loss for one choice of a point to evaluate: {@code -min(ρA, clip(ρ)A) + (V - G)² / 2 + supervisedWeight × CE},
 * where ρ is PPO's probability ratio. CE is the mean cross-entropy of predicting the binned function values of the
 * candidates that are not yet evaluated.
 *
 * @param reinforces false leaves only CE
 */
record Loss(NeuralProcess process, TrainingSettings settings, boolean reinforces) {
    /**
     * A decision to train on.
     *
     * @param table the scaled values of all candidates in its task
     * @param target G, the λ-return
     */
    record Example(Decision decision, double[] table, double advantage, double target) {}

    /**
     * Returns log₁₀ of the normalized simple regret, (max - best) / (max - min) over the function values in
     * {@code table}. The regret is first raised to at least {@code floor}.
     */
    static double logRegret(double[] table, double best, double floor) {
        DoubleSummaryStatistics range = Arrays.stream(table).summaryStatistics();
        double regret = best >= range.getMax() ? 0 : (range.getMax() - best) / (range.getMax() - range.getMin());
        return Math.log10(Math.max(regret, floor));
    }

    /** Returns an episode's examples by GAE. Each reward is {@code -logRegret / budget}. */
    List<Example> examples(List<Decision> episode, double[] table) {
        Example[] examples = new Example[episode.size()];
        double advantage = 0;
        double next = 0;
        for (int t = episode.size() - 1; t >= 0; t--) {
            Decision decision = episode.get(t);
            double best = decision.before()
                    .with(decision.point(), table[decision.point()])
                    .best();
            double reward = -logRegret(table, best, settings.minRegret()) / episode.size();
            advantage = reward
                    + settings.gamma() * next
                    - decision.baseline()
                    + settings.gamma() * settings.lambda() * advantage;
            next = decision.baseline();
            examples[t] = new Example(decision, table, advantage, advantage + next);
        }
        return List.of(examples);
    }

    /** Returns the examples with advantages of mean 0 and standard deviation 1. */
    static List<Example> standardized(List<Example> examples) {
        Moments moments =
                Moments.of(examples.stream().mapToDouble(Example::advantage).toArray());
        return examples.stream()
                .map(each -> new Example(
                        each.decision(),
                        each.table(),
                        (each.advantage() - moments.mean()) / (moments.deviation() + 1e-8),
                        each.target()))
                .toList();
    }

    /** Returns the gradient of the mean loss with respect to the network's outputs. */
    float[][] derivatives(List<Example> batch, float[][] outputs) {
        float[][] derivatives = new float[outputs.length][outputs[0].length];
        for (int row = 0; row < outputs.length; row++) {
            if (reinforces) {
                addPpo(batch.get(row), outputs[row], 1.0 / outputs.length, derivatives[row]);
            }
            if (settings.supervisedWeight() > 0) {
                addCrossEntropy(
                        batch.get(row), outputs[row], settings.supervisedWeight() / outputs.length, derivatives[row]);
            }
        }
        return derivatives;
    }

    private void addPpo(Example example, float[] output, double share, float[] derivatives) {
        Decision decision = example.decision();
        derivatives[0] = (float) (share * (output[0] - example.target()));
        double[] logits = decision.before().masked(process.acquisitions(output));
        double normalizer = Softmax.logSum(logits);
        double ratio = Math.exp(logits[decision.point()] - normalizer - decision.logProbability());
        if (example.advantage() > 0 ? ratio > 1 + settings.clip() : ratio < 1 - settings.clip()) {
            return;
        }
        for (int point = 0; point < logits.length; point++) {
            double score = (point == decision.point() ? 1 : 0) - Math.exp(logits[point] - normalizer);
            derivatives[process.column(point)] = (float) (-share * example.advantage() * ratio * score);
        }
    }

    private void addCrossEntropy(Example example, float[] output, double share, float[] derivatives) {
        List<Integer> seen = example.decision().before().points();
        double weight = share / (example.table().length - seen.size());
        for (int point = 0; point < example.table().length; point++) {
            if (!seen.contains(point)) {
                double[] probabilities = process.distribution(output, point);
                probabilities[process.bucket(example.table()[point])] -= 1;
                for (int i = 0; i < probabilities.length; i++) {
                    derivatives[process.column(point) + 1 + i] = (float) (weight * probabilities[i]);
                }
            }
        }
    }
}
