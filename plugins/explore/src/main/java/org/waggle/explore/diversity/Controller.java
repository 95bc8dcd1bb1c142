package org.waggle.explore.diversity;

import java.util.Arrays;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.explore.environment.Simulator;
import org.waggle.explore.environment.Simulator.Spaces;

/**
 * A deterministic policy, {@code tanh(W₂ [tanh(W₁ [observation, 1]), 1])}. A discrete action is the largest output's
 * index.
 *
 * @param genome W₁ [hidden][observations + 1], then W₂ [actions][hidden + 1]
 */
record Controller(double[] genome, Spaces spaces, int hidden, Seed seed) implements Simulator.Actor {
    private static final double GENE_LIMIT = 5;

    static int genes(Spaces spaces, int hidden) {
        return hidden * (spaces.observations() + 1) + spaces.actions() * (hidden + 1);
    }

    /** Returns a genome with Gaussian noise on each gene, clipped to [-5, 5]. */
    static double[] mutated(double[] genome, double deviation, Seed seed) {
        double[] child = new double[genome.length];
        Arrays.setAll(
                child,
                i -> Math.max(
                        -GENE_LIMIT,
                        Math.min(GENE_LIMIT, genome[i] + deviation * seed.at(i).normal())));
        return child;
    }

    @Override
    public double[] act(double[] observation, int time) {
        double[] output = layer(layer(observation, 0, hidden), hidden * (observation.length + 1), spaces.actions());
        return spaces.discrete() ? new double[] {Softmax.argmax(output)} : output;
    }

    private double[] layer(double[] input, int offset, int size) {
        double[] output = new double[size];
        for (int unit = 0; unit < size; unit++) {
            int row = offset + unit * (input.length + 1);
            double sum = genome[row + input.length];
            for (int i = 0; i < input.length; i++) {
                sum += genome[row + i] * input[i];
            }
            output[unit] = Math.tanh(sum);
        }
        return output;
    }
}
