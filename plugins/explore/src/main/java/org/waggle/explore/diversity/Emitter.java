package org.waggle.explore.diversity;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Job;

/**
 * An elitist population that maximizes the return near its ancestor.
 *
 * @param mutation standard deviation of its mutations
 * @param population best first; empty before the first generation
 * @param means the population's mean return after each generation
 * @param improvement of the latest {@link #run}: the mean of its last three means minus that of its first three
 */
record Emitter(
        Individual ancestor, double mutation, List<Individual> population, List<Double> means, double improvement)
        implements Serializable {
    static final int OFFSPRING = 2;

    private static final int COMPARED = 3;

    /**
     * The result of running an emitter.
     *
     * @param records the individuals that beat the emitter's best return when they were evaluated
     */
    record Result(Emitter emitter, List<Individual> evaluated, List<Individual> records) implements Serializable {}

    /**
     * Creates an emitter at an ancestor. Its mutation length is a third of the distance to the nearest other genome, so
     * that emitters rarely overlap.
     */
    static Emitter at(Individual ancestor, List<Individual> others, double defaultMutation) {
        double nearest = others.stream()
                .mapToDouble(other ->
                        BehaviorSpace.distance(ancestor.genome(), other.genome()) / Math.sqrt(ancestor.genome().length))
                .filter(distance -> distance > 0)
                .min()
                .orElse(3 * defaultMutation);
        return new Emitter(ancestor, nearest / 3, List.of(), List.of(), 0);
    }

    /**
     * Runs up to {@code generations} generations, stopping early on stagnation. An emitter's very first generation has
     * {@code size} episodes, and later generations twice as many.
     */
    Result run(int generations, int size, Job.Work<double[], Individual> arena, Seed seed) {
        Emitter current = this;
        List<Individual> evaluated = new ArrayList<>();
        List<Individual> records = new ArrayList<>();
        for (int generation = 0; generation < generations && !current.stagnates(); generation++) {
            List<Individual> children = arena.apply(current.children(size, seed.at(generation)));
            double best = current.bestReward();
            evaluated.addAll(children);
            children.stream().filter(child -> child.reward() > best).forEach(records::add);
            current = current.with(children, size, means.size());
        }
        return new Result(current, evaluated, records);
    }

    private double bestReward() {
        return Math.max(
                ancestor.reward(),
                population.isEmpty() ? ancestor.reward() : population.get(0).reward());
    }

    private List<double[]> children(int size, Seed seed) {
        return IntStream.range(0, population.isEmpty() ? size : OFFSPRING * size)
                .mapToObj(i -> Controller.mutated(
                        (population.isEmpty() ? ancestor : population.get(i / OFFSPRING)).genome(),
                        mutation,
                        seed.at(i)))
                .toList();
    }

    private Emitter with(List<Individual> children, int size, int firstGeneration) {
        List<Individual> survivors = Stream.concat(population.stream(), children.stream())
                .sorted(Comparator.comparingDouble(Individual::reward).reversed())
                .limit(size)
                .toList();
        List<Double> history = new ArrayList<>(means);
        history.add(survivors.stream().mapToDouble(Individual::reward).average().orElseThrow());
        return new Emitter(
                ancestor, mutation, survivors, history, improvement(history.subList(firstGeneration, history.size())));
    }

    static double improvement(List<Double> means) {
        int count = Math.min(COMPARED, means.size());
        return IntStream.range(0, count)
                .mapToDouble(i -> means.get(means.size() - count + i) - means.get(i))
                .average()
                .orElse(0);
    }

    /**
     * Returns whether the mean return has not improved over the last 120 + 20 × genes / population size generations.
     * This is a stopping criterion of CMA-ES.
     */
    boolean stagnates() {
        int window = 120 + 20 * ancestor.genome().length / Math.max(1, population.size());
        return means.size() > window && means.get(means.size() - 1) <= means.get(means.size() - 1 - window);
    }
}
