package org.waggle.agents.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.LearnedReward;
import org.waggle.common.spi.StepContext;

/**
 * Random Distribution Distillation (arXiv:2505.11044). A predictor f is regressed on a fresh sample from N(mu(s),
 * sigma² I) at every visit of an observation s, where mu is a fixed random network:
 *
 * <pre>b(s) = |f(s) - mu(s)|² / d</pre>
 *
 * A predictor that averages its n samples has E[b] = sigma² / n. With sigma = 0 this is Random Network Distillation
 * (arXiv:1810.12894). As there, the bonus is divided by the running standard deviation of the intrinsic returns, R_t =
 * gamma R_(t-1) + b_t, which here restart with each episode. Both networks read {@link TextFeatures}, whose unit norm
 * replaces observation normalization. The first step of a phase has no statistics, and so no bonus.
 */
@Doc("An exploration bonus for novel observations, by random distribution distillation (RDD).")
public record DistillationBonus(
        @Default("1") @Doc("Standard deviation of the targets, >= 0; 0 is random network distillation (RND).")
        double sigma,

        @Default("64") @Doc("Number of outputs of the target and the predictor, from 1 to 4096.")
        int dimensions,

        @Default("3e-4") @Doc("Adam learning rate of the predictor, > 0.")
        double learningRate,

        @Default("32") @Doc("Predictor updates per step, each on the targets of all of the step's visits, >= 1.")
        int updates,

        @Default("0.99")
        @Doc(
                "Discount per observation of the intrinsic returns, whose standard deviation divides the bonus, in [0, 1].")
        double gamma)
        implements LearnedReward {
    /**
     * The learned state of the exploration bonus.
     *
     * @param bonuses moments of the discounted sums of unnormalized bonuses, over all visits so far
     */
    record State(byte[] target, byte[] predictor, Sums bonuses) {}

    /** The stored form of {@link Moments}. */
    record Sums(double count, double mean, double squares) {
        Moments moments() {
            return new Moments(count, mean, squares);
        }
    }

    public DistillationBonus {
        Check.that(sigma >= 0 && Double.isFinite(sigma), "sigma", sigma, "must be finite and >= 0");
        Check.that(dimensions >= 1 && dimensions <= 4096, "dimensions", dimensions, "must be from 1 to 4096");
        Check.positive("learning-rate", learningRate);
        Check.that(updates >= 1, "updates", updates, "must be >= 1");
        Check.that(gamma >= 0 && gamma <= 1, "gamma", gamma, "must be in [0, 1]");
    }

    @Override
    public Scores score(Group group, byte[] state, StepContext context) {
        Function<String, Double> bonus = state.length == 0 ? text -> 0.0 : normalized(Bytes.read(state, State.class));
        Map<String, Double> known = new HashMap<>(Map.of("", 0.0));
        return Scores.ofSteps(group.completions().stream()
                .map(episode -> TurnTexts.of(episode).stream()
                        .mapToDouble(text -> known.computeIfAbsent(text, bonus))
                        .toArray()));
    }

    private static Function<String, Double> normalized(State state) {
        TextMlp target = TextMlp.read(state.target());
        TextMlp predictor = TextMlp.read(state.predictor());
        double deviation = state.bonuses().moments().deviation();
        return text -> deviation > 0 ? bonus(target, predictor, TextFeatures.of(text)) / deviation : 0;
    }

    private static double bonus(TextMlp target, TextMlp predictor, TextFeatures input) {
        double[] mean = target.apply(input);
        double[] predicted = predictor.apply(input);
        return IntStream.range(0, mean.length)
                        .mapToDouble(i -> (predicted[i] - mean[i]) * (predicted[i] - mean[i]))
                        .sum()
                / mean.length;
    }

    @Override
    public byte[] observe(ScoredGroup group, byte[] state, StepContext context) {
        return Bytes.of(group.group().completions().stream()
                .map(episode -> TurnTexts.of(episode).stream()
                        .filter(text -> !text.isEmpty())
                        .toList())
                .toList());
    }

    @Override
    public byte[] after(byte[] state, List<byte[]> observations, StepContext context) {
        SortedMap<String, Integer> visits = new TreeMap<>();
        List<String[]> episodes = observations.stream()
                .flatMap(group -> Stream.of(Bytes.read(group, String[][].class)))
                .toList();
        episodes.stream().flatMap(Stream::of).forEach(text -> visits.merge(text, 1, Integer::sum));
        if (visits.isEmpty()) {
            return state;
        }
        State before = state.length == 0 ? initial(context.seed()) : Bytes.read(state, State.class);
        TextMlp target = TextMlp.read(before.target());
        TextMlp predictor = TextMlp.read(before.predictor());
        Map<String, Double> bonuses = new HashMap<>();
        int total = visits.values().stream().mapToInt(Integer::intValue).sum();
        List<TextMlp.Term> loss = new ArrayList<>();
        for (Map.Entry<String, Integer> visit : visits.entrySet()) {
            TextFeatures input = TextFeatures.of(visit.getKey());
            int count = visit.getValue();
            bonuses.put(visit.getKey(), bonus(target, predictor, input));
            double[] goal = meanOfSamples(
                    target.apply(input), count, context.seed().at("targets").at(loss.size()));
            loss.add(squaredError(input, goal, (double) count / total));
        }
        for (int update = 0; update < updates; update++) {
            predictor.update(loss, learningRate);
        }
        Moments returns = episodes.stream()
                .map(episode -> returns(episode, bonuses))
                .reduce(before.bonuses().moments(), Moments::and);
        return Bytes.of(new State(
                before.target(), predictor.bytes(), new Sums(returns.count(), returns.mean(), returns.squares())));
    }

    private Moments returns(String[] episode, Map<String, Double> bonuses) {
        double[] returns = Stream.of(episode).mapToDouble(bonuses::get).toArray();
        for (int turn = 1; turn < returns.length; turn++) {
            returns[turn] += gamma * returns[turn - 1];
        }
        return Moments.of(returns);
    }

    private State initial(Seed seed) {
        return new State(
                TextMlp.random(dimensions, seed.at("target")).bytes(),
                TextMlp.random(dimensions, seed.at("predictor")).bytes(),
                new Sums(0, 0, 0));
    }

    /**
     * Returns the average of {@code visits} Gaussian samples around {@code mean}. Regressing on the average with weight
     * {@code visits} gives the same gradient as regressing on each sample.
     */
    private double[] meanOfSamples(double[] mean, int visits, Seed seed) {
        double[] sampled = mean.clone();
        for (int visit = 0; visit < visits; visit++) {
            Seed own = seed.at(visit);
            Arrays.setAll(sampled, i -> sampled[i] + sigma * own.at(i).normal() / visits);
        }
        return sampled;
    }

    private static TextMlp.Term squaredError(TextFeatures input, double[] goal, double weight) {
        return new TextMlp.Term(
                input,
                output -> IntStream.range(0, goal.length)
                        .mapToDouble(i -> 2 * weight * (output[i] - goal[i]) / goal.length)
                        .toArray());
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
