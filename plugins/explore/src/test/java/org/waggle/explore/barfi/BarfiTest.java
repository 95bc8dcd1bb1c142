package org.waggle.explore.barfi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.Job;
import org.waggle.explore.Jobs;

class BarfiTest {
    private static final double STEP = 1e-5;
    private static final double[] THETA = {0.3, -0.2, 0.1, -0.4, 0.5, 0.2};
    private static final double[] PHI = {0.1, -0.3, 0.2, 0.4, -0.1, -0.6, -3};
    private static final List<List<Visit>> EPISODES = List.of(
            List.of(
                    Visit.of(new double[] {1, 0}, 0, 0, 1),
                    Visit.of(new double[] {0.5, -1}, 1, 0.5, -2),
                    Visit.of(new double[] {0, 2}, 1, 1, 0.5)),
            List.of(Visit.of(new double[] {1, 1}, 0, -1, 3)));

    private static double[] numericGradient(ToDoubleFunction<double[]> function, double[] at) {
        return IntStream.range(0, at.length)
                .mapToDouble(i -> {
                    double[] up = at.clone();
                    double[] down = at.clone();
                    up[i] += STEP;
                    down[i] -= STEP;
                    return (function.applyAsDouble(up) - function.applyAsDouble(down)) / (2 * STEP);
                })
                .toArray();
    }

    /** For J = -θᵀ diag(400, 100) θ / 2, -H⁻¹ (1, 1) is (1 / 400, 1 / 100). */
    @Test
    void theNeumannSeriesConvergesToTheInverseHessian() {
        ImplicitGradient implicit =
                new ImplicitGradient(theta -> new double[] {-400 * theta[0], -100 * theta[1]}, new double[] {1, 2});

        assertThat(implicit.direction(new double[] {1, 1}, 80))
                .containsExactly(new double[] {0.0025, 0.01}, within(1e-9));
        assertThat(implicit.direction(new double[] {1, 1}, 0))
                .containsExactly(new double[] {0.0025, 0.0025}, within(1e-5));
        assertThat(implicit.direction(new double[] {0, 0}, 5)).containsExactly(0, 0);
    }

    @Test
    void returnsDiscountTheLearnedReward() {
        double discount = 1 / (1 + Math.exp(-1.6));
        double second = (0.05 + 0.3 + 0.2) + 0.5 + (1 + 0.2 + 0.1 - 0.6) * -2;
        double third = (-0.6 + 0.2) + 1 + (1 - 0.2 - 0.6) * 0.5;

        assertThat(new AlignedReward(PHI).returns(EPISODES.get(0))[1])
                .isCloseTo(second + discount * third, within(1e-12));
    }

    @Test
    void theInnerGradientAgreesWithFiniteDifferences() {
        AlignedReward reward = new AlignedReward(PHI);
        ToDoubleFunction<double[]> objective = theta -> {
            double sum = 0;
            for (List<Visit> episode : EPISODES) {
                for (int t = 0; t < episode.size(); t++) {
                    double[] logs = new LinearPolicy(theta).logProbabilities(episode.get(t));
                    sum += reward.returns(episode)[t] * logs[episode.get(t).action()];
                    sum -= 0.25
                            * Arrays.stream(logs)
                                    .map(log -> Math.exp(log) * log)
                                    .sum();
                }
            }
            return sum / 4;
        };

        assertThat(new InnerObjective(EPISODES, reward, 0.25).gradient(THETA))
                .containsExactly(numericGradient(objective, THETA), within(1e-8));
    }

    @Test
    void theMixedDerivativeAgreesWithFiniteDifferences() {
        double[] direction = {1, -2, 0.5, 0.3, 0.7, -1};
        ToDoubleFunction<double[]> slope = phi -> {
            double[] gradient = new InnerObjective(EPISODES, new AlignedReward(phi), 0.25).gradient(THETA);
            return IntStream.range(0, gradient.length)
                    .mapToDouble(i -> gradient[i] * direction[i])
                    .sum();
        };

        assertThat(new InnerObjective(EPISODES, new AlignedReward(PHI), 0.25).mixedDerivative(THETA, direction))
                .containsExactly(numericGradient(slope, PHI), within(1e-8));
    }

    @Test
    @Tag("slow")
    void itTurnsAMisleadingHeuristicDownAndAHelpfulOneUp() {
        String job = "{type: barfi, steps: 50, buffer: 160, entropy: 0.02, reward-learning-rate: 0.02, reward: %s,"
                + " environment: {type: grid-world, heuristic: %s}}";
        List<Job.Report> misled = Jobs.run(job.formatted("learned", "misleading"));

        assertThat(Jobs.last(misled, "auxiliary-weight")).isLessThan(0.9);
        assertThat(Jobs.last(misled, "reward/mean")).isGreaterThan(0.8);
        assertThat(Jobs.last(Jobs.run(job.formatted("sum", "misleading")), "reward/mean"))
                .isLessThan(0.3);
        assertThat(Jobs.last(Jobs.run(job.formatted("learned", "helpful")), "auxiliary-weight"))
                .isGreaterThan(1);
    }

    @Test
    void continuousActionsAreRefused() {
        assertThatThrownBy(() -> Jobs.run("{type: barfi, environment: point-maze}"))
                .hasMessage("Cannot run barfi: the environment's actions are continuous (must be discrete)");
    }
}
