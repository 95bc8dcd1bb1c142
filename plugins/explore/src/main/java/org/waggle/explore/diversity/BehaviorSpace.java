package org.waggle.explore.diversity;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;

/** Describes individuals by vectors. Descriptors are never stored, because a learned space changes. */
@FunctionalInterface
interface BehaviorSpace {
    BehaviorSpace HAND_MADE = individuals ->
            individuals.stream().map(each -> new Descriptor(each.behavior(), 0)).toList();

    /** A point in the space, and the mean squared error of the image's reconstruction if the space is learned. */
    record Descriptor(double[] point, double surprise) {}

    /**
     * An individual with its selection criteria: novelty (distance to its neighbors) and surprise (reconstruction
     * error).
     */
    record Scored(Individual individual, double novelty, double surprise) {}

    List<Descriptor> describe(List<Individual> individuals);

    /**
     * Computes each individual's novelty: the mean distance to its nearest neighbors among the other individuals and
     * the archive.
     */
    default List<Scored> score(List<Individual> individuals, List<Individual> archive, int neighbors) {
        List<Descriptor> all =
                describe(Stream.concat(individuals.stream(), archive.stream()).toList());
        return IntStream.range(0, individuals.size())
                .mapToObj(i -> new Scored(
                        individuals.get(i),
                        novelty(
                                all.get(i),
                                IntStream.range(0, all.size())
                                        .filter(j -> j != i)
                                        .mapToObj(all::get),
                                neighbors),
                        all.get(i).surprise()))
                .toList();
    }

    /** Returns the novelty of each individual with respect to the archive alone; 0 if the archive is empty. */
    default double[] novelty(List<Individual> individuals, List<Individual> archive, int neighbors) {
        List<Descriptor> all =
                describe(Stream.concat(individuals.stream(), archive.stream()).toList());
        List<Descriptor> others = all.subList(individuals.size(), all.size());
        return all.subList(0, individuals.size()).stream()
                .mapToDouble(own -> novelty(own, others.stream(), neighbors))
                .toArray();
    }

    private static double novelty(Descriptor own, Stream<Descriptor> others, int neighbors) {
        double[] nearest = new double[neighbors];
        Arrays.fill(nearest, Double.POSITIVE_INFINITY);
        others.forEach(other -> insert(nearest, distance(own.point(), other.point())));
        return Arrays.stream(nearest).filter(Double::isFinite).average().orElse(0);
    }

    /** Inserts a value into an ascending array, and drops the largest. */
    private static void insert(double[] sorted, double value) {
        int index = sorted.length;
        while (index > 0 && sorted[index - 1] > value) {
            index--;
        }
        if (index < sorted.length) {
            System.arraycopy(sorted, index, sorted, index + 1, sorted.length - index - 1);
            sorted[index] = value;
        }
    }

    static double distance(double[] from, double[] to) {
        if (from.length != to.length) {
            throw RunException.input(
                    "Invalid behavior of the environment: %d values, but also %d (must have one size)",
                    from.length, to.length);
        }
        double squares = 0;
        for (int i = 0; i < from.length; i++) {
            squares += (from[i] - to[i]) * (from[i] - to[i]);
        }
        return Math.sqrt(squares);
    }
}
