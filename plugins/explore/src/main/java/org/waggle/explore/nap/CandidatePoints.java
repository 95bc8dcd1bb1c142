package org.waggle.explore.nap;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Job;
import org.waggle.explore.network.MiniBatches;

/**
 * The points that an optimization chooses from, and the function that is evaluated at them.
 *
 * @param points [candidates][dimensions]
 */
record CandidatePoints(BlackBox function, double[][] points) implements Serializable {
    /**
     * A row of the run's table: one call of the function.
     *
     * @param purpose {@code source}, {@code target}, or {@code regret} for calls made only to measure the regret
     * @param index position in the task's sequence of calls for that purpose
     */
    record Evaluation(String purpose, int task, int index, double[] x, double value) implements Serializable {}

    /** Returns a Latin hypercube: in each dimension, each of {@code count} intervals has one point at its center. */
    static double[][] hypercube(int count, int dimensions, Seed seed) {
        double[][] points = new double[count][dimensions];
        for (int dimension = 0; dimension < dimensions; dimension++) {
            List<Integer> intervals =
                    MiniBatches.shuffled(IntStream.range(0, count).boxed().toList(), seed.at(dimension));
            for (int i = 0; i < count; i++) {
                points[i][dimension] = (intervals.get(i) + 0.5) / count;
            }
        }
        return points;
    }

    Evaluation evaluate(String purpose, int task, int index, int point) {
        double value = function.value(points[point], task);
        if (!Double.isFinite(value)) {
            throw RunException.input(
                    "Invalid value of the function: %s at %s in task %d (must be finite)",
                    value, Arrays.toString(points[point]), task);
        }
        return new Evaluation(purpose, task, index, points[point], value);
    }

    /**
     * Evaluates the function at every candidate point, for {@code taskCount} tasks from {@code firstTask} on. The
     * results are ordered by task, then by point.
     */
    List<Evaluation> evaluateAll(String purpose, int firstTask, int taskCount, Job.Tasks tasks) {
        int size = points.length;
        return tasks.map(
                IntStream.range(0, taskCount * size).boxed().toList(),
                calls -> calls.stream()
                        .map(call -> evaluate(purpose, firstTask + call / size, call % size, call % size))
                        .toList());
    }

    /** Returns the values of {@link #evaluateAll}, [tasks][candidates]. */
    double[][] tables(List<Evaluation> all) {
        return MiniBatches.of(all, points.length).stream()
                .map(task -> task.stream().mapToDouble(Evaluation::value).toArray())
                .toArray(double[][]::new);
    }
}
