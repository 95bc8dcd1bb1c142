package org.waggle.flow.schedule;

import java.util.function.IntToDoubleFunction;
import org.waggle.common.data.Seed;

/** Arithmetic on latents. */
public final class Vectors {
    private Vectors() {}

    /** Builds a vector by computing each component from its index. */
    public static float[] of(int size, IntToDoubleFunction component) {
        float[] values = new float[size];
        for (int i = 0; i < size; i++) {
            values[i] = (float) component.applyAsDouble(i);
        }
        return values;
    }

    /** Returns standard normal noise; component i is {@code seed.at(i).normal()}. */
    public static float[] noise(int size, Seed seed) {
        return of(size, i -> seed.at(i).normal());
    }

    /** Returns a x + b y. */
    public static float[] sum(double a, float[] x, double b, float[] y) {
        return of(x.length, i -> a * x[i] + b * y[i]);
    }

    /** Returns x · y. */
    public static double dot(float[] x, float[] y) {
        double sum = 0;
        for (int i = 0; i < x.length; i++) {
            sum += (double) x[i] * y[i];
        }
        return sum;
    }

    /** Returns the mean of (x - y)². */
    public static double meanSquare(float[] x, float[] y) {
        double sum = 0;
        for (int i = 0; i < x.length; i++) {
            double difference = (double) x[i] - y[i];
            sum += difference * difference;
        }
        return sum / x.length;
    }
}
