package org.waggle.research.reward;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.LearnedReward;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.rollout.inference.ModelJudge;
import org.waggle.executor.score.reward.model.ModelReward;
import org.waggle.executor.score.reward.model.ModelReward.Embedded;
import org.waggle.research.reward.HeadPosterior.Comparison;

/**
 * PR-LSVI (arXiv:2310.14554): RL on a reward that is sampled from a {@link HeadPosterior}, with labels requested only
 * where such samples disagree. With φ, the reward model's final hidden state at unit length, each group draws θ:
 *
 * <pre>r = the reward model's score + θᵀφ</pre>
 *
 * Two further draws each pick a best completion. The oracle compares them if E|(φ₁ - φ₂)ᵀ(θ - θ')| exceeds the
 * threshold. The phase's policy gradient replaces the paper's value iteration in a linear MDP.
 */
@Doc(
        "A reward model that learns during RL from a costly oracle, which labels only the pairs that it is uncertain of (PR-LSVI).")
public record PosteriorReward(
        @Doc("Reward of type model: a decoder that scores whole completions. Its weights stay frozen.")
        Reward model,

        @Doc("Reward that ranks two completions of a prompt, such as an LLM judge or an HTTP service.")
        Reward oracle,

        @Default("0.5")
        @Doc("The oracle is called if posterior samples differ in a pair's margin by more than this on average, >= 0.")
        double threshold,

        @Default("0.1") @Doc("Precision of the prior of each weight, > 0. A higher one trusts the reward model more.")
        double ridge)
        implements LearnedReward, ModelJudge {
    private static final Activity QUERIES =
            new Activity("oracle/queries", 2, "pr-lsvi learns nothing; lower its threshold or ridge");

    /**
     * Maximum number of features d; wider hidden states are projected down. The covariance has d² values and is
     * broadcast in every step.
     */
    private static final int MAX_DIMENSIONS = 256;

    private static final Seed SKETCH = new Seed(0).at("sketch");

    public PosteriorReward {
        Check.that(model instanceof ModelReward, "model", "another reward", "must be of type model");
        Check.nonNegative("threshold", threshold);
        Check.positive("ridge", ridge);
    }

    /**
     * Tracks whether the oracle is queried. Until the first query, and so in evaluations, the rewards are the reward
     * model's uncorrected scores.
     */
    @Override
    public Optional<Activity> watchedActivity() {
        return Optional.of(QUERIES);
    }

    @Override
    public Scores score(Group group, byte[] state, StepContext context) {
        PosteriorState known = new PosteriorState(state);
        List<Embedded> completions = embed(group);
        double[] scores = known.isEmpty()
                ? completions.stream().mapToDouble(Embedded::score).toArray()
                : sampledScores(completions, posterior(known, completions), context.seed());
        Remark counts = new Remark(
                "",
                "",
                true,
                Map.of(),
                Map.of(QUERIES.metric(), List.of(known.queries()), "oracle/labels", List.of((double) known.labels())));
        return new Scores(scores, new double[scores.length][0], Collections.nCopies(scores.length, counts));
    }

    @Override
    public byte[] observe(ScoredGroup group, byte[] state, StepContext context) {
        if (group.group().size() < 2) {
            return new byte[0];
        }
        List<Embedded> completions = embed(group.group());
        HeadPosterior posterior = posterior(new PosteriorState(state), completions);
        int first = Softmax.argmax(
                sampledScores(completions, posterior, context.seed().at(0)));
        int second = IntStream.of(Softmax.best(
                        sampledScores(completions, posterior, context.seed().at(1)), completions.size()))
                .filter(i -> !Arrays.equals(
                        completions.get(i).hidden(), completions.get(first).hidden()))
                .findFirst()
                .orElse(first);
        double[] difference = HeadPosterior.plus(
                completions.get(first).hidden(), -1, completions.get(second).hidden());
        if (posterior.disagreement(difference) <= threshold) {
            return new byte[0];
        }
        double[] verdict = oracle.score(
                        group.at(Math.min(first, second), Math.max(first, second))
                                .group(),
                        context.with(context.seed().at("oracle")))
                .values();
        double label = (1 + Math.signum((verdict[0] - verdict[1]) * (second - first))) / 2;
        double margin = completions.get(first).score() - completions.get(second).score();
        return PosteriorState.encode(new Comparison(difference, margin, label).values());
    }

    @Override
    public byte[] after(byte[] state, List<byte[]> observations, StepContext context) {
        List<Comparison> queried = observations.stream()
                .filter(bytes -> bytes.length > 0)
                .map(PosteriorState::comparison)
                .toList();
        return queried.isEmpty()
                ? state
                : new PosteriorState(state).after(queried, ridge).bytes();
    }

    private HeadPosterior posterior(PosteriorState state, List<Embedded> completions) {
        return state.posterior(completions.get(0).hidden().length, ridge);
    }

    private static double[] sampledScores(List<Embedded> completions, HeadPosterior posterior, Seed seed) {
        double[] theta = posterior.sample(seed);
        return completions.stream()
                .mapToDouble(each -> each.score() + HeadPosterior.dot(theta, each.hidden()))
                .toArray();
    }

    private List<Embedded> embed(Group group) {
        return scorer().embed(group).stream()
                .map(each -> new Embedded(each.score(), features(each.hidden())))
                .toList();
    }

    /**
     * Returns the features φ: the hidden state at unit length, folded with random signs into at most
     * {@code MAX_DIMENSIONS} values. This preserves inner products in expectation.
     */
    private static double[] features(double[] hidden) {
        double norm = Math.max(1e-8, Math.sqrt(HeadPosterior.dot(hidden, hidden)));
        double[] features = new double[Math.min(hidden.length, MAX_DIMENSIONS)];
        for (int i = 0; i < hidden.length; i++) {
            features[i % features.length] += (SKETCH.at(i).below(2) == 0 ? hidden[i] : -hidden[i]) / norm;
        }
        return features;
    }

    private ModelReward scorer() {
        return (ModelReward) model;
    }

    @Override
    public Optional<JudgeModel> localModel() {
        return scorer().localModel();
    }

    @Override
    public void validate(ModelSpec spec) {
        if (spec.isEncoder()) {
            throw RunException.input(
                    "Invalid model: %s is an encoder (must be a decoder, whose hidden states can be read)",
                    scorer().model());
        }
        if (!scorer().separatorOf(spec).isEmpty()) {
            throw RunException.input(
                    "Invalid model: %s scores steps (must score whole completions; separator: \"\" reads only its last step)",
                    scorer().model());
        }
    }

    @Override
    public void validate(Problem problem) {
        oracle.validate(problem);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Stream.of(model, oracle)
                .flatMap(each -> each.neededColumns(columns).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public boolean takesSourceColumns() {
        return oracle.takesSourceColumns();
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }
}
