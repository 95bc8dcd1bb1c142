package org.waggle.explore.barfi;

import java.util.Arrays;
import java.util.List;

/**
 * The learned reward {@code φ₁·x + r + (1 + φ₃·x) r_aux} for the features x, and the discount {@code σ(4.6 + φ_γ)}. So
 * φ = 0 is the plain sum with the discount 0.99.
 *
 * @param parameters φ₁ [features], φ₃ [features], φ_γ
 */
record AlignedReward(double[] parameters) {
    static final int OFFSET = 0;
    static final int AUXILIARY = 1;

    private static final double INITIAL_LOGIT = 4.6;

    static int size(int features) {
        return 2 * features + 1;
    }

    double auxiliaryWeight(Visit visit) {
        return 1 + visit.dot(parameters, AUXILIARY);
    }

    double discount() {
        return 1 / (1 + Math.exp(-INITIAL_LOGIT - parameters[parameters.length - 1]));
    }

    /** Returns the discounted return from each time step on. */
    double[] returns(List<Visit> episode) {
        double discount = discount();
        double[] returns = new double[episode.size()];
        double later = 0;
        for (int t = episode.size() - 1; t >= 0; t--) {
            Visit visit = episode.get(t);
            later = visit.dot(parameters, OFFSET)
                    + visit.reward()
                    + auxiliaryWeight(visit) * visit.auxiliaryReward()
                    + discount * later;
            returns[t] = later;
        }
        return returns;
    }

    /** Returns the gradient of {@code rewardPenalty × (|φ₁|² + |φ₃|²) + discountPenalty × γ}. */
    double[] penaltyGradient(double rewardPenalty, double discountPenalty) {
        double[] gradient = Arrays.stream(parameters)
                .map(value -> 2 * rewardPenalty * value)
                .toArray();
        gradient[gradient.length - 1] = discountPenalty * discount() * (1 - discount());
        return gradient;
    }
}
