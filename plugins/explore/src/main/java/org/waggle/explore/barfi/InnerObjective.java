package org.waggle.explore.barfi;

import java.util.List;

/**
 * The policy's objective: the mean over time steps of {@code G_t(φ) log π(a_t|s_t) + entropy × H(π(·|s_t))}. As in the
 * paper, replayed episodes have no importance weights.
 */
record InnerObjective(List<List<Visit>> episodes, AlignedReward reward, double entropy) {
    private int visits() {
        return episodes.stream().mapToInt(List::size).sum();
    }

    /** Returns ∂J/∂θ. */
    double[] gradient(double[] theta) {
        LinearPolicy policy = new LinearPolicy(theta);
        double share = 1.0 / visits();
        double[] gradient = new double[theta.length];
        for (List<Visit> episode : episodes) {
            double[] returns = reward.returns(episode);
            for (int t = 0; t < returns.length; t++) {
                policy.addGradient(episode.get(t), share * returns[t], share * entropy, gradient);
            }
        }
        return gradient;
    }

    /** Returns ∂/∂φ of {@code direction · ∂J/∂θ}. */
    double[] mixedDerivative(double[] theta, double[] direction) {
        LinearPolicy policy = new LinearPolicy(theta);
        double share = 1.0 / visits();
        double discount = reward.discount();
        double[] gradient = new double[reward.parameters().length];
        for (List<Visit> episode : episodes) {
            double[] returns = reward.returns(episode);
            // The derivative with respect to the reward at t, which is part of all returns up to t.
            double trace = 0;
            for (int t = 0; t < returns.length; t++) {
                Visit visit = episode.get(t);
                gradient[gradient.length - 1] += trace * returns[t] * discount * (1 - discount);
                trace = discount * trace + share * policy.slope(visit, direction);
                visit.addTo(gradient, AlignedReward.OFFSET, trace);
                visit.addTo(gradient, AlignedReward.AUXILIARY, trace * visit.auxiliaryReward());
            }
        }
        return gradient;
    }
}
