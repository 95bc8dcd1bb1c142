package org.waggle.explore.lsvi;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Job;
import org.waggle.executor.learn.objective.Logistic;
import org.waggle.explore.environment.Playout;
import org.waggle.explore.environment.Simulator;
import org.waggle.explore.lsvi.GreedyPolicy.Player;
import org.waggle.research.reward.HeadPosterior;
import org.waggle.research.reward.HeadPosterior.Comparison;

/** A running {@link PrLsvi}. */
final class PreferenceLearning implements Job.Session {
    private static final double RIDGE = 1;

    /** The reward's covariance has the square of this many values, and is part of every checkpoint. */
    private static final int MAX_FEATURES = 1024;

    /** The checkpointed state. {@code returns} is the sum of the steps' mean returns, for the metrics only. */
    record State(
            GreedyPolicy policy,
            HeadPosterior posterior,
            List<Comparison> labelled,
            List<Move> moves,
            double returns) {}

    /** A row of the run's table. {@code preferred} is new, previous, or empty if the pair was not labelled. */
    record Evaluation(int index, double reward, double previousReward, double disagreement, String preferred) {}

    private final PrLsvi settings;
    private final Simulator.Spaces spaces;
    private final Seed seed;
    private State state;

    PreferenceLearning(PrLsvi settings, Job.Start start) {
        this.settings = settings;
        this.spaces = settings.environment().spaces();
        this.seed = start.seed();
        if (!spaces.discrete()) {
            throw RunException.input("Cannot run pr-lsvi: the environment's actions are continuous (must be discrete)");
        }
        if ((long) spaces.observations() * spaces.actions() > MAX_FEATURES) {
            throw RunException.input(
                    "Cannot run pr-lsvi: the environment has %d observation values and %d actions (their product must be at most %d)",
                    spaces.observations(), spaces.actions(), MAX_FEATURES);
        }
        HeadPosterior prior = HeadPosterior.prior(spaces.observations() * spaces.actions(), RIDGE);
        this.state = start.state(State.class)
                .orElse(new State(plan(prior, List.of(), seed.at(0)), prior, List.of(), List.of(), 0));
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public Job.Report step(int step, Job.Tasks tasks) {
        Seed own = seed.at(step);
        GreedyPolicy policy = plan(state.posterior(), state.moves(), own);
        List<Player> players = IntStream.range(0, 2 * settings.pairs())
                .mapToObj(index -> new Player(
                        index % 2 == 0 ? policy : state.policy(),
                        own.at("episode").at(index)))
                .toList();
        List<Playout> episodes = tasks.map(players, settings.environment()::run);

        HeadPosterior posterior = state.posterior();
        List<Comparison> labelled = new ArrayList<>(state.labelled());
        List<Evaluation> rows = new ArrayList<>();
        for (int pair = 0; pair < settings.pairs(); pair++) {
            Playout current = episodes.get(2 * pair);
            Playout previous = episodes.get(2 * pair + 1);
            double[] difference = HeadPosterior.plus(features(current), -1, features(previous));
            double disagreement = posterior.disagreement(difference);
            String preferred = "";
            if (disagreement > settings.queryThreshold()) {
                boolean isBetter = own.at("label").at(pair).uniform()
                        < Logistic.sigmoid(current.totalReward() - previous.totalReward());
                Comparison comparison = new Comparison(difference, 0, isBetter ? 1 : 0);
                posterior = posterior.after(labelled, List.of(comparison), RIDGE);
                labelled.add(comparison);
                preferred = isBetter ? "new" : "previous";
            }
            rows.add(new Evaluation(pair, current.totalReward(), previous.totalReward(), disagreement, preferred));
        }

        double mean = rows.stream().mapToDouble(Evaluation::reward).average().orElseThrow();
        state = new State(policy, posterior, labelled, Move.merged(state.moves(), episodes), state.returns() + mean);
        return report(step, mean, rows);
    }

    private Job.Report report(int step, double mean, List<Evaluation> rows) {
        return new Job.Report(
                new TreeMap<>(Map.of(
                        "reward/mean",
                        mean,
                        "eval/policy/average-return",
                        state.returns() / step,
                        "eval/policy/queries",
                        (double) state.labelled().size())),
                step,
                rows);
    }

    private GreedyPolicy plan(HeadPosterior posterior, List<Move> moves, Seed own) {
        double[] deviation = HeadPosterior.plus(posterior.sample(own.at("reward")), -1, posterior.mean());
        double[] reward = HeadPosterior.plus(posterior.mean(), settings.rewardNoise(), deviation);
        return new ValueIteration(settings, spaces).plan(reward, moves, own.at("value"));
    }

    /** Returns φ(τ), [actions × observations]. */
    private double[] features(Playout episode) {
        double[] sum = new double[spaces.actions() * spaces.observations()];
        for (Playout.Transition step : episode.transitions()) {
            int action = (int) step.action()[0];
            for (int i = 0; i < spaces.observations(); i++) {
                sum[action * spaces.observations() + i] += step.observation()[i];
            }
        }
        return sum;
    }
}
