package org.waggle.explore.barfi;

import static org.waggle.research.reward.HeadPosterior.plus;

import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * If θ(φ) maximizes an inner objective J with the Hessian H, the gradient of an outer objective F is {@code dF/dφ =
 * ∂/∂φ (u · ∂J/∂θ)} with {@code u = -H⁻¹ ∂F/∂θ}. This approximates u by the Neumann series {@code α Σₖ (I + αH)ᵏ
 * ∂F/∂θ}. The paper fixes α; here it is 1 / ‖H‖, for which the series converges at any scale of the rewards.
 *
 * @param innerGradient maps θ to ∂J/∂θ; products with H are its central differences
 */
record ImplicitGradient(UnaryOperator<double[]> innerGradient, double[] theta) {
    private static final double STEP = 1e-4;
    private static final int POWER_ITERATIONS = 3;

    /**
     * Returns {@code u = -H⁻¹ ∂F/∂θ}, approximated; zero if the outer gradient is zero, or the inner objective has no
     * curvature along it.
     */
    double[] direction(double[] outerGradient, int terms) {
        double curvature = hessianNorm(outerGradient);
        double[] sum = new double[theta.length];
        if (curvature == 0) {
            return sum;
        }
        double[] term = outerGradient;
        for (int k = 0; k <= terms; k++) {
            sum = plus(sum, 1 / curvature, term);
            term = k < terms ? plus(term, 1 / curvature, hessianTimes(term)) : term;
        }
        return sum;
    }

    /** Estimates ‖H‖ by power iteration. */
    private double hessianNorm(double[] start) {
        double[] vector = start;
        double estimate = 0;
        for (int i = 0; i < POWER_ITERATIONS && norm(vector) > 0; i++) {
            vector = hessianTimes(plus(new double[vector.length], 1 / norm(vector), vector));
            estimate = norm(vector);
        }
        return estimate;
    }

    private double[] hessianTimes(double[] vector) {
        double norm = norm(vector);
        if (norm == 0) {
            return vector;
        }
        double step = STEP / norm;
        double[] difference = plus(
                innerGradient.apply(plus(theta, step, vector)), -1, innerGradient.apply(plus(theta, -step, vector)));
        return plus(new double[vector.length], 1 / (2 * step), difference);
    }

    private static double norm(double[] vector) {
        return Math.sqrt(Arrays.stream(vector).map(value -> value * value).sum());
    }
}
