package org.waggle.explore.diversity;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;
import org.waggle.explore.diversity.BehaviorSpace.Scored;

/** How parents and offspring are ranked for the next generation. */
enum Survival {
    NOVELTY,
    /** Each generation is ranked by either novelty or surprise, with equal probability. */
    NOVELTY_OR_SURPRISE,
    /** By Pareto front of novelty and surprise, then by novelty. */
    PARETO;

    /** Returns the best individuals. */
    List<Individual> select(List<Scored> scored, int count, Seed seed) {
        Stream<Scored> ranked = switch (this) {
            case NOVELTY -> descending(scored, Scored::novelty);
            case NOVELTY_OR_SURPRISE -> descending(scored, seed.below(2) == 0 ? Scored::novelty : Scored::surprise);
            case PARETO ->
                Pareto.fronts(
                                scored.stream().mapToDouble(Scored::novelty).toArray(),
                                scored.stream().mapToDouble(Scored::surprise).toArray())
                        .stream()
                        .flatMap(List::stream)
                        .map(scored::get);
        };
        return ranked.limit(count).map(Scored::individual).toList();
    }

    private static Stream<Scored> descending(List<Scored> scored, ToDoubleFunction<Scored> criterion) {
        return scored.stream().sorted(Comparator.comparingDouble(criterion).reversed());
    }
}
