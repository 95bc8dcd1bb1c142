package org.waggle.explore.barfi;

import java.io.Serializable;
import java.util.Arrays;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.explore.environment.Simulator;

/**
 * A softmax over linear functions of the features.
 *
 * @param weights θ, [actions][features]
 */
record LinearPolicy(double[] weights) implements Serializable {
    /** Returns log π(·|s). */
    double[] logProbabilities(Visit visit) {
        double[] logits = new double[weights.length / visit.width()];
        double max = Double.NEGATIVE_INFINITY;
        for (int action = 0; action < logits.length; action++) {
            logits[action] = visit.dot(weights, action);
            max = Math.max(max, logits[action]);
        }
        double sum = 0;
        for (double logit : logits) {
            sum += Math.exp(logit - max);
        }
        double normalizer = max + Math.log(sum);
        Arrays.setAll(logits, action -> logits[action] - normalizer);
        return logits;
    }

    /** Adds the gradient of {@code weight × log π(a|s) + entropyWeight × H(π(·|s))}. */
    void addGradient(Visit visit, double weight, double entropyWeight, double[] gradient) {
        double[] logs = logProbabilities(visit);
        double[] probabilities = new double[logs.length];
        double entropy = 0;
        for (int action = 0; action < logs.length; action++) {
            probabilities[action] = Math.exp(logs[action]);
            entropy -= probabilities[action] * logs[action];
        }
        for (int action = 0; action < logs.length; action++) {
            double score = (action == visit.action() ? 1 : 0) - probabilities[action];
            visit.addTo(
                    gradient,
                    action,
                    weight * score - entropyWeight * probabilities[action] * (logs[action] + entropy));
        }
    }

    /** Returns the derivative of log π(a|s) along a direction in θ. */
    double slope(Visit visit, double[] direction) {
        double[] logs = logProbabilities(visit);
        double slope = visit.dot(direction, visit.action());
        for (int action = 0; action < logs.length; action++) {
            slope -= Math.exp(logs[action]) * visit.dot(direction, action);
        }
        return slope;
    }

    /** Returns an actor that samples from this policy. */
    Simulator.Actor actor(Seed episode) {
        return new Sampling(this, episode.at("environment"), episode.at("action"));
    }

    private record Sampling(LinearPolicy policy, Seed seed, Seed actions) implements Simulator.Actor {
        @Override
        public double[] act(double[] observation, int time) {
            return new double[] {
                Softmax.draw(policy.logProbabilities(Visit.of(observation, 0, 0, 0)), 1, actions.at(time))
            };
        }
    }
}
