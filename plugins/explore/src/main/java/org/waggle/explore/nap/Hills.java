package org.waggle.explore.nap;

import org.waggle.common.data.Doc;
import org.waggle.common.data.Seed;

/**
 * A test function that is the sum of two Gaussian hills, of heights 1 and 0.5 and widths 0.2 and 0.1. Their centers are
 * random, seeded by the task's index.
 */
@Doc("A broad high hill and a narrow low one, at random places in each task.")
public record Hills() implements BlackBox {
    @Override
    public double value(double[] x, int task) {
        Seed seed = new Seed(task);
        return hill(x, 0.2, seed.at("high")) + 0.5 * hill(x, 0.1, seed.at("low"));
    }

    private static double hill(double[] x, double width, Seed center) {
        double squares = 0;
        for (int i = 0; i < x.length; i++) {
            double distance = (x[i] - center.at(i).uniform()) / width;
            squares += distance * distance;
        }
        return Math.exp(-squares / 2);
    }
}
