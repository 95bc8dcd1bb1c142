package org.waggle.explore.diversity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Job;
import org.waggle.explore.Jobs;
import org.waggle.explore.diversity.BehaviorSpace.Scored;
import org.waggle.explore.diversity.DiversitySearch.Evaluation;
import org.waggle.explore.environment.Simulator;
import org.waggle.explore.network.LinearLayers;

class DiversitySearchTest {
    private static final Seed SEED = new Seed(3);

    private static Individual at(double... behavior) {
        return new Individual(behavior, 0, behavior, new float[0]);
    }

    @Test
    void noveltyIsTheMeanDistanceToTheNearestOthers() {
        List<Scored> scored =
                BehaviorSpace.HAND_MADE.score(List.of(at(0, 0), at(3, 4)), List.of(at(0, 1), at(3, 10)), 2);

        assertThat(scored.get(0).novelty()).isEqualTo((1 + 5) / 2.0);
        assertThat(scored.get(1).novelty()).isCloseTo((Math.sqrt(18) + 5) / 2, within(1e-12));
    }

    @Test
    void frontsPeelOffTheNonDominatedPoints() {
        assertThat(Pareto.fronts(new double[] {1, 3, 2, 1, 3, 3}, new double[] {3, 1, 1, 0, 1, 0}))
                .containsExactly(List.of(1, 4, 0), List.of(5, 2), List.of(3));
    }

    @Test
    void taxonsSelectsByEitherCriterionAndStaxByBoth() {
        List<Scored> scored = List.of(new Scored(at(0), 9, 1), new Scored(at(1), 8, 0), new Scored(at(2), 1, 9));

        assertThat(IntStream.range(0, 20)
                        .mapToObj(i -> Survival.NOVELTY_OR_SURPRISE
                                .select(scored, 1, SEED.at(i))
                                .get(0)
                                .genome()[0]))
                .containsOnly(0.0, 2.0);
        assertThat(Survival.PARETO.select(scored, 2, SEED))
                .extracting(each -> each.genome()[0])
                .containsExactly(0.0, 2.0);
    }

    @Test
    void aControllerIsTwoTanhLayers() {
        Controller controller =
                new Controller(new double[] {2, -1, 3, 0.5}, new Simulator.Spaces(1, 1, false), 1, SEED);

        assertThat(controller.act(new double[] {0.25}, 0)).containsExactly(Math.tanh(3 * Math.tanh(-0.5) + 0.5));
    }

    @Test
    void anEmitterClimbsAHillAndStopsOnAPlateau() {
        Emitter emitter = Emitter.at(at(0, 0, 0, 0), List.of(at(0, 0, 0, 0), at(0.6, 0, 0, 0)), 1);
        Job.Work<double[], Individual> hill = genomes -> genomes.stream()
                .map(genome -> new Individual(genome, Math.min(genome[0], 1), genome, new float[0]))
                .toList();

        Emitter.Result trial = emitter.run(6, 6, hill, SEED);
        Emitter.Result whole = emitter.run(1000, 6, hill, SEED);

        assertThat(emitter.mutation()).isCloseTo(0.6 / 2 / 3, within(1e-12));
        assertThat(Emitter.improvement(List.of(1.0, 2.0, 3.0, 4.0, 6.0, 8.0))).isEqualTo(6 - 2);
        assertThat(trial.evaluated()).hasSize(6 + 5 * 12);
        assertThat(trial.emitter().improvement()).isPositive();
        assertThat(whole.emitter().population()).allMatch(each -> each.reward() == 1);
        assertThat(whole.emitter().means()).hasSizeBetween(134, 160);
    }

    @Test
    @Tag("slow")
    void theAutoencoderIsSurprisedOnlyByImagesUnlikeItsTrainingData() {
        AutoencoderSettings settings = new AutoencoderSettings(2, 16, 40, 16, 0.003);
        LinearLayers network = Autoencoder.network(settings, 8);
        Autoencoder random = new Autoencoder(settings, network, network.initial(SEED));
        List<Individual> seen = IntStream.range(0, 80).mapToObj(i -> lit(i % 4)).toList();

        Autoencoder trained = random.trained(seen, SEED);

        assertThat(trained.error(seen)).isLessThan(random.error(seen) / 20);
        assertThat(trained.error(List.of(lit(6)))).isGreaterThan(10 * trained.error(seen));
        assertThat(trained.novelty(List.of(lit(0)), seen, 5)).containsExactly(new double[] {0}, within(1e-5));
    }

    private static Individual lit(int pixel) {
        float[] image = new float[8];
        image[pixel] = 1;
        return new Individual(new double[0], 0, new double[0], image);
    }

    @Test
    @Tag("slow")
    void sereneSpendsItsExactBudgetAndItsEmittersReachBothGoals() {
        List<Job.Report> reports = Jobs.run("{type: serene, environment: point-maze, steps: 20}");
        List<Evaluation> exploiting = reports.stream()
                .flatMap(report -> report.evaluations().stream())
                .map(Evaluation.class::cast)
                .filter(row -> row.source().equals("emitter"))
                .toList();

        assertThat(reports).allMatch(report -> report.evaluations().size() == 1000);
        assertThat(exploiting.stream().mapToDouble(Evaluation::reward).average().orElseThrow())
                .isGreaterThan(5 * Jobs.last(reports.subList(0, 19), "reward/mean"));
        assertThat(exploiting)
                .anyMatch(row -> Math.hypot(row.behavior()[0] - 0.8, row.behavior()[1] - 0.15) < 0.05)
                .anyMatch(row -> Math.hypot(row.behavior()[0] - 0.35, row.behavior()[1] - 0.5) < 0.05);
    }

    @Test
    void withoutRewardsSereneIsNoveltySearch() {
        String keys = "environment: point-maze, steps: 2, evolution: {evaluations: 70, population: 10}";

        assertThat(Jobs.run("{type: serene, emitters: {min-return: 99}, %s}".formatted(keys))
                        .get(1)
                        .evaluations())
                .usingRecursiveComparison()
                .isEqualTo(Jobs.run("{type: novelty-search, %s}".formatted(keys))
                        .get(1)
                        .evaluations());
    }

    @Test
    void aBudgetThatCannotStartAnEmitterIsRefused() {
        assertThatThrownBy(() -> Jobs.run(
                        "{type: serene, environment: point-maze, evolution: {evaluations: 65, population: 10}}"))
                .hasMessageContaining("65 (must be >= 66, which starting an emitter takes");
    }
}
