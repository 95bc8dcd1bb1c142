package org.waggle.explore.nap;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.explore.network.LinearLayers;
import org.waggle.explore.network.LinearLayers.Layer;

/**
 * The inputs and outputs of {@code acquisition.py}.
 *
 * @param points the candidates, [candidates][dimensions]
 * @param budget the history has this many slots: a start token, and all evaluations but the last
 */
record NeuralProcess(LinearLayers network, double[][] points, int budget, int buckets) implements Serializable {
    private static final double LOWEST = -0.1;
    private static final double RANGE = 1.2;

    static NeuralProcess of(ModelSettings model, double[][] points, int budget) {
        int width = model.width();
        List<Layer> layers = new ArrayList<>(mlp("embedding", points[0].length + 2, width, width));
        for (int i = 0; i < model.layers(); i++) {
            for (String name : List.of("query", "key", "value", "output")) {
                layers.add(new Layer("layers.%d.%s".formatted(i, name), width, width));
            }
            layers.addAll(mlp("layers.%d.mlp".formatted(i), width, 2 * width, width));
        }
        layers.addAll(mlp("acquisition", width + 2, width, 1));
        layers.add(new Layer("buckets", width, model.buckets()));
        layers.addAll(mlp("value", 2, width, 1));
        Map<String, Integer> settings = Map.of("layers", model.layers(), "heads", model.heads());
        return new NeuralProcess(LinearLayers.of("acquisition.py", layers, settings), points, budget, model.buckets());
    }

    private static List<Layer> mlp(String name, int inputs, int hidden, int outputs) {
        return List.of(new Layer(name + ".0", inputs, hidden), new Layer(name + ".1", hidden, outputs));
    }

    List<TensorRows> inputs(List<EvaluationHistory> histories) {
        return List.of(
                new TensorRows(
                        histories.stream().map(this::tokens).toArray(float[][]::new),
                        budget + points.length,
                        points[0].length + 2),
                new TensorRows(histories.stream().map(this::mask).toArray(float[][]::new), budget),
                new TensorRows(histories.stream().map(this::progress).toArray(float[][]::new), 2));
    }

    /**
     * Encodes the network's input tokens: (x, y, 1) for an evaluation, (x, 0, -1) for a candidate, and zeros for the
     * start token.
     */
    private float[] tokens(EvaluationHistory history) {
        int size = points[0].length + 2;
        float[] tokens = new float[(budget + points.length) * size];
        for (int i = 0; i < history.points().size(); i++) {
            write(
                    tokens,
                    (1 + i) * size,
                    history.points().get(i),
                    centered(history.values().get(i)),
                    1);
        }
        for (int point = 0; point < points.length; point++) {
            write(tokens, (budget + point) * size, point, 0, -1);
        }
        return tokens;
    }

    private void write(float[] tokens, int offset, int point, float value, float kind) {
        double[] x = points[point];
        for (int i = 0; i < x.length; i++) {
            tokens[offset + i] = centered(x[i]);
        }
        tokens[offset + x.length] = value;
        tokens[offset + x.length + 1] = kind;
    }

    /** Maps [0, 1] to [-2, 2], so that a uniform value has mean 0 and roughly unit variance. */
    private static float centered(double value) {
        return (float) (4 * value - 2);
    }

    private float[] mask(EvaluationHistory history) {
        float[] mask = new float[budget];
        Arrays.fill(mask, 0, history.points().size() + 1, 1);
        return mask;
    }

    private float[] progress(EvaluationHistory history) {
        return new float[] {
            centered(history.best()), centered((double) history.points().size() / budget)
        };
    }

    /**
     * Returns the output column of a candidate's acquisition logit. The logits of the candidate's function value bins
     * follow it. Column 0 is the value head's estimate.
     */
    int column(int point) {
        return 1 + point * (1 + buckets);
    }

    double[] acquisitions(float[] output) {
        double[] logits = new double[points.length];
        Arrays.setAll(logits, point -> output[column(point)]);
        return logits;
    }

    /** Returns the predicted distribution of a candidate's function value, as a probability for each histogram bin. */
    double[] distribution(float[] output, int point) {
        int from = column(point) + 1;
        double max = Double.NEGATIVE_INFINITY;
        for (int i = 0; i < buckets; i++) {
            max = Math.max(max, output[from + i]);
        }
        double[] probabilities = new double[buckets];
        double sum = 0;
        for (int i = 0; i < buckets; i++) {
            probabilities[i] = Math.exp(output[from + i] - max);
            sum += probabilities[i];
        }
        for (int i = 0; i < buckets; i++) {
            probabilities[i] /= sum;
        }
        return probabilities;
    }

    /**
     * Returns the histogram bin of a scaled function value. The bins cover [-0.1, 1.1]; values outside go to the first
     * or last bin.
     */
    int bucket(double value) {
        return (int) Math.max(0, Math.min(buckets - 1, (value - LOWEST) / RANGE * buckets));
    }

    /**
     * Returns each candidate's expected improvement E[max(y - best, 0)], with y at the bin centers of its predicted
     * histogram.
     */
    double[] expectedImprovements(float[] output, double best) {
        double[] improvements = new double[points.length];
        for (int point = 0; point < points.length; point++) {
            double[] probabilities = distribution(output, point);
            for (int i = 0; i < buckets; i++) {
                improvements[point] += probabilities[i] * Math.max(0, LOWEST + RANGE * (i + 0.5) / buckets - best);
            }
        }
        return improvements;
    }
}
