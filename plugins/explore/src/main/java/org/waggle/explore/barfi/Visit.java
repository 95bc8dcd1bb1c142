package org.waggle.explore.barfi;

import java.io.Serializable;
import java.util.stream.IntStream;
import org.waggle.explore.environment.Playout.Transition;

/**
 * A time step in the replay buffer. Its features are the observation followed by a 1, and only those that are not zero
 * are kept, because discrete observations are one-hot.
 */
record Visit(int[] indices, double[] features, int action, double reward, double auxiliaryReward)
        implements Serializable {
    static Visit of(Transition transition) {
        return of(
                transition.observation(),
                (int) transition.action()[0],
                transition.reward(),
                transition.auxiliaryReward());
    }

    static Visit of(double[] observation, int action, double reward, double auxiliaryReward) {
        int size = observation.length;
        int[] indices = IntStream.rangeClosed(0, size)
                .filter(i -> i == size || observation[i] != 0)
                .toArray();
        double[] features = IntStream.of(indices)
                .mapToDouble(i -> i == size ? 1 : observation[i])
                .toArray();
        return new Visit(indices, features, action, reward, auxiliaryReward);
    }

    /** Returns the number of features, zeros included. */
    int width() {
        return indices[indices.length - 1] + 1;
    }

    /** Returns the product of the features and a row of a matrix [rows][width]. */
    double dot(double[] matrix, int row) {
        double sum = 0;
        for (int i = 0; i < indices.length; i++) {
            sum += matrix[row * width() + indices[i]] * features[i];
        }
        return sum;
    }

    /** Adds a multiple of the features to a row of a matrix [rows][width]. */
    void addTo(double[] matrix, int row, double factor) {
        for (int i = 0; i < indices.length; i++) {
            matrix[row * width() + indices[i]] += factor * features[i];
        }
    }
}
