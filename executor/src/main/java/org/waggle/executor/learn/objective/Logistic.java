package org.waggle.executor.learn.objective;

/** The logistic function σ, without overflow. */
public final class Logistic {
    private Logistic() {}

    /** σ(x) = 1 / (1 + exp(-x)). */
    public static double sigmoid(double x) {
        return 1 / (1 + Math.exp(-x));
    }

    /** Returns -log σ(x), whose derivative is -σ(-x). */
    public static double loss(double x) {
        return Math.max(-x, 0) + Math.log1p(Math.exp(-Math.abs(x)));
    }

    /** Returns the binary cross-entropy of logit x with the soft label p: -p log σ(x) - (1 - p) log σ(-x). */
    public static double loss(double x, double label) {
        return label * loss(x) + (1 - label) * loss(-x);
    }

    /** Returns the derivative of {@link #loss(double, double)} with respect to x. */
    public static double slope(double x, double label) {
        return (1 - label) * sigmoid(x) - label * sigmoid(-x);
    }
}
