package org.waggle.agents.reward;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Seed;

/**
 * A network from {@link TextFeatures} through one ReLU layer to a few outputs, with its Adam state. It is too small to
 * be worth libtorch, which the driver does not load.
 */
final class TextMlp {
    private static final int WIDTH = 64;
    private static final int SECOND = TextFeatures.SIZE * WIDTH;
    private static final double BETA1 = 0.9;
    private static final double BETA2 = 0.999;
    private static final double EPSILON = 1e-8;

    private final int outputs;
    /**
     * The flattened weights: the hidden layer as [features][width], then the output layer as [outputs][width + 1] with
     * the bias last.
     */
    private final float[] weights;

    private final float[] means;
    private final float[] squares;
    private int updates;

    /**
     * One term of a loss.
     *
     * @param derivative returns the loss's derivative with respect to the outputs
     */
    record Term(TextFeatures input, UnaryOperator<double[]> derivative) {}

    private TextMlp(int outputs) {
        this.outputs = outputs;
        weights = new float[SECOND + outputs * (WIDTH + 1)];
        means = new float[weights.length];
        squares = new float[weights.length];
    }

    /** Returns a network whose outputs have a variance near 1 (He initialization). */
    static TextMlp random(int outputs, Seed seed) {
        TextMlp network = new TextMlp(outputs);
        for (int i = 0; i < network.weights.length; i++) {
            network.weights[i] = (float) (seed.at(i).normal() * Math.sqrt(i < SECOND ? 2 : 1.0 / WIDTH));
        }
        return network;
    }

    /** Returns a network whose outputs start at 0, so that its first updates decide their signs. */
    static TextMlp blank(int outputs, Seed seed) {
        TextMlp network = random(outputs, seed);
        Arrays.fill(network.weights, SECOND, network.weights.length, 0);
        return network;
    }

    static TextMlp read(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        TextMlp network = new TextMlp(buffer.getInt());
        network.updates = buffer.getInt();
        network.arrays().forEach(buffer.asFloatBuffer()::get);
        return network;
    }

    byte[] bytes() {
        ByteBuffer buffer = ByteBuffer.allocate(2 * Integer.BYTES + arrays().size() * weights.length * Float.BYTES);
        arrays().forEach(buffer.putInt(outputs).putInt(updates).asFloatBuffer()::put);
        return buffer.array();
    }

    private List<float[]> arrays() {
        return updates == 0 ? List.of(weights) : List.of(weights, means, squares);
    }

    double[] apply(TextFeatures input) {
        return output(hidden(input));
    }

    /** Returns the activations, followed by a 1 for the bias. */
    private double[] hidden(TextFeatures input) {
        double[] hidden = new double[WIDTH + 1];
        for (int index : input.indices()) {
            for (int unit = 0; unit < WIDTH; unit++) {
                hidden[unit] += weights[index * WIDTH + unit];
            }
        }
        double value = input.value();
        Arrays.setAll(hidden, unit -> unit == WIDTH ? 1 : Math.max(0, hidden[unit] * value));
        return hidden;
    }

    private double[] output(double[] hidden) {
        double[] output = new double[outputs];
        for (int out = 0; out < outputs; out++) {
            for (int unit = 0; unit <= WIDTH; unit++) {
                output[out] += weights[SECOND + out * (WIDTH + 1) + unit] * hidden[unit];
            }
        }
        return output;
    }

    /** Takes one Adam step on the sum of the terms. */
    void update(List<Term> terms, double learningRate) {
        double[] gradient = new double[weights.length];
        terms.forEach(term -> addGradient(term, gradient));
        updates++;
        double rate = learningRate / (1 - Math.pow(BETA1, updates));
        double correction = 1 - Math.pow(BETA2, updates);
        for (int i = 0; i < weights.length; i++) {
            if (gradient[i] != 0 || squares[i] != 0) {
                means[i] = (float) (BETA1 * means[i] + (1 - BETA1) * gradient[i]);
                squares[i] = (float) (BETA2 * squares[i] + (1 - BETA2) * gradient[i] * gradient[i]);
                weights[i] -= (float) (rate * means[i] / (Math.sqrt(squares[i] / correction) + EPSILON));
            }
        }
    }

    private void addGradient(Term term, double[] gradient) {
        double[] hidden = hidden(term.input());
        double[] slopes = term.derivative().apply(output(hidden));
        double[] back = new double[WIDTH + 1];
        for (int out = 0; out < outputs; out++) {
            for (int unit = 0; unit <= WIDTH; unit++) {
                int weight = SECOND + out * (WIDTH + 1) + unit;
                gradient[weight] += slopes[out] * hidden[unit];
                back[unit] += hidden[unit] > 0 ? slopes[out] * weights[weight] : 0;
            }
        }
        double value = term.input().value();
        for (int index : term.input().indices()) {
            for (int unit = 0; unit < WIDTH; unit++) {
                gradient[index * WIDTH + unit] += back[unit] * value;
            }
        }
    }
}
