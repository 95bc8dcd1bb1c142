package org.waggle.explore.diversity;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Job;
import org.waggle.explore.diversity.SearchState.Pools;
import org.waggle.explore.environment.Simulator;
import org.waggle.explore.network.LinearLayers;
import org.waggle.explore.network.MiniBatches;
import org.waggle.explore.network.Trainable;

/**
 * A running diversity search. Each step has exactly {@code evaluations} episodes. If there are emitters, they run in
 * every second step, and novelty search gets the episodes that they leave unused. The autoencoder is trained after 1,
 * 3, 6, 10, … steps of exploration.
 */
final class DiversitySearch implements Job.Session {
    /** The settings that distinguish the four search algorithms. */
    record Variant(Survival survival, Optional<AutoencoderSettings> autoencoder, Optional<EmitterSettings> emitters) {
        DiversitySearch open(Simulator environment, EvolutionSettings evolution, Job.Start start) {
            return new DiversitySearch(environment, evolution, this, start);
        }
    }

    /**
     * A row of the run's table.
     *
     * @param source {@code novelty} or {@code emitter}
     */
    record Evaluation(int index, String source, double reward, double[] behavior, double[] genome) {}

    private final EvolutionSettings settings;
    private final Variant variant;
    private final Seed seed;
    private final Arena arena;
    private final Pools pools;
    private final SortedSet<Long> cells;
    private @Nullable Individual best;
    private @Nullable Trainable weights;
    private int generations;
    private int explorations;

    DiversitySearch(Simulator environment, EvolutionSettings settings, Variant variant, Job.Start start) {
        this.settings = settings;
        this.variant = variant;
        this.seed = start.seed();
        this.arena = new Arena(
                environment,
                environment.spaces(),
                settings.hidden(),
                seed.at("environment"),
                variant.autoencoder().isPresent());
        SearchState state = start.state(SearchState.class).orElseGet(SearchState::empty);
        this.pools = state.pools();
        this.cells = state.cells();
        this.best = state.best();
        this.weights = state.autoencoder();
        this.generations = state.generations();
        this.explorations = state.explorations();
    }

    @Override
    public SearchState state() {
        return new SearchState(best, generations, explorations, pools, cells, weights);
    }

    @Override
    public Job.Report step(int step, Job.Tasks tasks) {
        List<Evaluation> rows = new ArrayList<>();
        if (step % 2 == 0) {
            variant.emitters()
                    .ifPresent(emitters -> log(
                            rows,
                            "emitter",
                            new Exploitation(emitters, settings, arena, space(), pools)
                                    .run(
                                            settings.evaluations(),
                                            tasks,
                                            seed.at("emitters").at(step))));
        }
        boolean explores = rows.isEmpty();
        List<Individual> offspring = List.of();
        while (rows.size() < settings.evaluations()) {
            offspring = generation(settings.evaluations() - rows.size(), tasks);
            log(rows, "novelty", offspring);
        }
        if (explores) {
            explorations++;
            trainIfDue(offspring);
        }
        return new Job.Report(metrics(rows), generations, rows);
    }

    /** Runs one generation of novelty search, and returns its offspring, at most {@code budget}. */
    private List<Individual> generation(int budget, Job.Tasks tasks) {
        Seed own = seed.at("generation").at(generations++);
        List<Individual> offspring = tasks.map(genomes(budget, own.at("mutation")), arena);
        pools.population().addAll(offspring);
        variant.emitters().ifPresent(emitters -> nominate(offspring, emitters.minReturn(), own.at("candidates")));
        List<Individual> survivors = variant.survival()
                .select(
                        space().score(pools.population(), pools.archives(), settings.neighbors()),
                        settings.population(),
                        own.at("survival"));
        pools.population().clear();
        pools.population().addAll(survivors);
        pools.archive().addAll(MiniBatches.sample(offspring, settings.archived(), own.at("archive")));
        return offspring;
    }

    private List<double[]> genomes(int budget, Seed own) {
        List<Individual> parents = pools.population();
        if (parents.isEmpty()) {
            double[] zero = new double[Controller.genes(arena.spaces(), settings.hidden())];
            return IntStream.range(0, settings.population())
                    .mapToObj(i -> Controller.mutated(zero, 1, own.at(i)))
                    .toList();
        }
        return IntStream.range(0, Math.min(budget, settings.offspring() * parents.size()))
                .mapToObj(i ->
                        Controller.mutated(parents.get(i % parents.size()).genome(), settings.mutation(), own.at(i)))
                .toList();
    }

    /**
     * Adds a candidate emitter for each child whose return exceeds {@code minReturn}. With dense rewards every child
     * qualifies, so the candidates are subsampled to the population size.
     */
    private void nominate(List<Individual> offspring, double minReturn, Seed own) {
        offspring.stream()
                .filter(child -> child.reward() > minReturn)
                .map(child -> Emitter.at(child, pools.population(), settings.mutation()))
                .forEach(pools.candidates()::add);
        List<Emitter> kept = MiniBatches.sample(pools.candidates(), settings.population(), own);
        pools.candidates().clear();
        pools.candidates().addAll(kept);
    }

    private BehaviorSpace space() {
        return autoencoder().map(BehaviorSpace.class::cast).orElse(BehaviorSpace.HAND_MADE);
    }

    /**
     * Returns the autoencoder, if this variant has one. The population must not be empty, since its images set the
     * input size.
     */
    private Optional<Autoencoder> autoencoder() {
        return variant.autoencoder().map(own -> {
            LinearLayers network =
                    Autoencoder.network(own, pools.population().get(0).image().length);
            if (weights == null) {
                weights = network.initial(seed.at("autoencoder"));
            }
            return new Autoencoder(own, network, weights);
        });
    }

    private void trainIfDue(List<Individual> offspring) {
        if (IntStream.rangeClosed(1, explorations).anyMatch(n -> (long) n * (n + 1) / 2 == explorations)) {
            List<Individual> data = Stream.of(pools.archives(), pools.population(), offspring)
                    .flatMap(List::stream)
                    .toList();
            autoencoder()
                    .ifPresent(old ->
                            weights = old.trained(data, seed.at("training").at(explorations))
                                    .parameters());
        }
    }

    private void log(List<Evaluation> rows, String source, List<Individual> evaluated) {
        for (Individual each : evaluated) {
            rows.add(new Evaluation(rows.size(), source, each.reward(), each.behavior(), each.genome()));
            best = best == null || each.reward() > best.reward() ? each : best;
            Seed cell = new Seed(0);
            for (double value : each.behavior()) {
                cell = cell.at((long) Math.floor(value / settings.cellSize()));
            }
            cells.add(cell.value());
        }
    }

    private Map<String, Double> metrics(List<Evaluation> rows) {
        Map<String, Double> metrics = new TreeMap<>();
        metrics.put("eval/search/cells", (double) cells.size());
        metrics.put("eval/search/best-return", Objects.requireNonNull(best).reward());
        metrics.put(
                "reward/mean",
                rows.stream().mapToDouble(Evaluation::reward).average().orElseThrow());
        variant.emitters()
                .ifPresent(
                        any -> metrics.put("emitters", (double) pools.emitters().size()));
        autoencoder().ifPresent(autoencoder -> metrics.put("autoencoder/error", autoencoder.error(pools.population())));
        return metrics;
    }
}
