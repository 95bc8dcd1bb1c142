package org.waggle.explore.barfi;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Simulator;
import org.waggle.explore.environment.Simulator.Spaces;
import org.waggle.explore.network.MiniBatches;
import org.waggle.explore.network.Trainable;
import org.waggle.research.reward.HeadPosterior;

/** A running {@link Barfi}. A step samples episodes, updates the reward once, and then the policy. */
final class Bilevel implements Job.Session {
    /** Number of episodes for estimating the Hessian, as a multiple of the episodes in one update. */
    private static final int HESSIAN_BATCHES = 4;

    /**
     * The checkpointed state.
     *
     * @param policy θ of {@link LinearPolicy}
     * @param reward φ of {@link AlignedReward}
     */
    record State(Trainable policy, Trainable reward, List<List<Visit>> buffer) {}

    /** A row of the run's table: an episode, with its undiscounted returns. */
    record Evaluation(int index, double reward, double auxiliaryReward, int length) {}

    private final Barfi settings;
    private final Seed seed;
    private State state;

    Bilevel(Barfi settings, Job.Start start) {
        Spaces spaces = settings.environment().spaces();
        if (!spaces.discrete()) {
            throw RunException.input("Cannot run barfi: the environment's actions are continuous (must be discrete)");
        }
        int features = spaces.observations() + 1;
        this.settings = settings;
        this.seed = start.seed();
        this.state = start.state(State.class)
                .orElseGet(() -> new State(
                        Trainable.of(new float[spaces.actions() * features]),
                        Trainable.of(initialReward(settings.reward(), features)),
                        List.of()));
    }

    private static float[] initialReward(Barfi.Mix mix, int features) {
        float[] phi = new float[AlignedReward.size(features)];
        // The last weight of φ₃ is that of the constant feature.
        phi[2 * features - 1] = mix == Barfi.Mix.PRIMARY ? -1 : 0;
        return phi;
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public Job.Report step(int step, Job.Tasks tasks) {
        List<List<Visit>> fresh = sample(seed.at("episode").at(step), tasks);
        boolean learns =
                settings.reward() == Barfi.Mix.LEARNED && !state.buffer().isEmpty();
        Trainable reward = learns ? updatedReward(fresh, seed.at("hessian").at(step)) : state.reward();
        List<List<Visit>> buffer = Stream.concat(state.buffer().stream(), fresh.stream())
                .skip(Math.max(0, state.buffer().size() + fresh.size() - settings.buffer()))
                .toList();
        AlignedReward aligned = new AlignedReward(reward.values());
        Trainable policy = state.policy();
        for (int update = 0; update < settings.innerUpdates(); update++) {
            List<List<Visit>> batch = MiniBatches.sample(
                    buffer, settings.episodes(), seed.at("replay").at(step).at(update));
            double[] gradient = new InnerObjective(batch, aligned, settings.entropy()).gradient(policy.values());
            policy = policy.ascend(gradient, settings.learningRate());
        }
        state = new State(policy, reward, buffer);
        return report(fresh, aligned);
    }

    private List<List<Visit>> sample(Seed own, Job.Tasks tasks) {
        LinearPolicy policy = new LinearPolicy(state.policy().values());
        Simulator environment = settings.environment();
        return tasks.map(
                IntStream.range(0, settings.episodes())
                        .mapToObj(i -> policy.actor(own.at(i)))
                        .toList(),
                actors -> environment.run(actors).stream()
                        .map(playout ->
                                playout.transitions().stream().map(Visit::of).toList())
                        .toList());
    }

    private Trainable updatedReward(List<List<Visit>> fresh, Seed own) {
        double[] theta = state.policy().values();
        AlignedReward aligned = new AlignedReward(state.reward().values());
        InnerObjective inner = new InnerObjective(
                MiniBatches.sample(state.buffer(), HESSIAN_BATCHES * settings.episodes(), own),
                aligned,
                settings.entropy());
        double[] direction = new ImplicitGradient(inner::gradient, theta)
                .direction(trueGradient(fresh, theta), settings.neumannTerms());
        double[] penalty = aligned.penaltyGradient(settings.rewardPenalty(), settings.discountPenalty());
        return state.reward()
                .ascend(
                        HeadPosterior.plus(inner.mixedDerivative(theta, direction), -1, penalty),
                        settings.rewardLearningRate());
    }

    /** Returns the policy gradient of the true return, with the other episodes' mean return as the baseline. */
    private static double[] trueGradient(List<List<Visit>> episodes, double[] theta) {
        LinearPolicy policy = new LinearPolicy(theta);
        double mean = episodes.stream()
                .mapToDouble(episode -> sum(episode, Visit::reward))
                .average()
                .orElseThrow();
        double[] gradient = new double[theta.length];
        for (List<Visit> episode : episodes) {
            double weight = (sum(episode, Visit::reward) - mean) / (episodes.size() - 1);
            episode.forEach(visit -> policy.addGradient(visit, weight, 0, gradient));
        }
        return gradient;
    }

    private static double sum(List<Visit> episode, ToDoubleFunction<Visit> value) {
        return episode.stream().mapToDouble(value).sum();
    }

    private Job.Report report(List<List<Visit>> fresh, AlignedReward aligned) {
        List<Evaluation> rows = IntStream.range(0, fresh.size())
                .mapToObj(i -> new Evaluation(
                        i,
                        sum(fresh.get(i), Visit::reward),
                        sum(fresh.get(i), Visit::auxiliaryReward),
                        fresh.get(i).size()))
                .toList();
        double mean = rows.stream().mapToDouble(Evaluation::reward).average().orElseThrow();
        Map<String, Double> metrics =
                new TreeMap<>(Map.of("eval/policy/return", mean, "reward/mean", mean, "discount", aligned.discount()));
        state.buffer().stream()
                .flatMap(List::stream)
                .filter(visit -> visit.auxiliaryReward() != 0)
                .mapToDouble(aligned::auxiliaryWeight)
                .average()
                .ifPresent(weight -> metrics.put("auxiliary-weight", weight));
        return new Job.Report(metrics, state.policy().updates(), rows);
    }
}
