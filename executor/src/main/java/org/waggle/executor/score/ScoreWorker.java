package org.waggle.executor.score;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.rollout.CandidateScorer;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.reward.external.FunctionReward;

/**
 * Scores groups: every reward channel, then the composed reward.
 *
 * @param channels calls the reward channels
 * @param composer combines their scores into one reward
 */
public record ScoreWorker(ChannelWorker channels, Guarded<Composer> composer) implements CandidateScorer {
    /** Returns a worker for use outside a training run. */
    public static ScoreWorker of(RewardRecipe recipe, int timeoutSeconds, FailedReward whenFailed, Seed seed) {
        return new ScoreWorker(
                new ChannelWorker(recipe.channels(), timeoutSeconds, whenFailed, StepContext.single(seed)),
                new Guarded<>("composer", recipe.composer(), timeoutSeconds));
    }

    /** Returns a copy whose Python rewards carry their code as it is now. */
    public ScoreWorker withCode() {
        SortedMap<String, Reward> bound = new TreeMap<>(channels.rewards());
        bound.replaceAll(
                (name, reward) -> (Reward) Components.replace(reward, FunctionReward.class, FunctionReward::withCode));
        return with(bound);
    }

    /** As {@link ChannelWorker#forPolicies}. */
    public ScoreWorker forPolicies(List<PromptRecipe> formats) {
        return new ScoreWorker(channels.forPolicies(formats), composer);
    }

    /** Returns a copy with other rewards of the same names. */
    ScoreWorker with(Map<String, Reward> rewards) {
        return new ScoreWorker(channels.with(rewards), composer);
    }

    /** Scores the groups, preserving their order. */
    public List<ScoredGroup> score(List<Group> groups) {
        return ScoringQueue.score(groups, group -> channels, this::compose);
    }

    /**
     * Scores groups from several nodes, preserving their order.
     *
     * @param workers the worker for each node, [nodes]
     */
    public static List<ScoredGroup> score(List<ScoreWorker> workers, List<Group> groups) {
        Function<Group, ScoreWorker> worker = group -> workers.get(group.id().node());
        return ScoringQueue.score(
                groups,
                worker.andThen(ScoreWorker::channels),
                scores -> worker.apply(scores.group()).compose(scores));
    }

    /**
     * Returns a worker that scores with the named channel, or with the sum of all channels if {@code channel} is empty.
     */
    public static ScoreWorker summing(ChannelWorker channels, String channel) {
        ChannelWorker used = channels.only(name -> channel.isEmpty() || name.equals(channel));
        Map<String, Double> weights =
                used.rewards().keySet().stream().collect(Collectors.toMap(name -> name, name -> 1.0));
        return new ScoreWorker(used, new Guarded<>("composer", new WeightedSum(weights), channels.timeoutSeconds()));
    }

    /** Returns the scorer for a sampler's candidates; empty if the sampler uses no rewards. */
    public Optional<CandidateScorer> guiding(Sampler sampler) {
        if (!sampler.usesRewards()) {
            return Optional.empty();
        }
        return Optional.of(sampler.rewardChannel().isEmpty() ? this : summing(channels, sampler.rewardChannel()));
    }

    @Override
    public ScoredGroup score(Group group) {
        return score(List.of(group)).get(0);
    }

    private ScoredGroup compose(ChannelScores scores) {
        ScoredGroup marked = scores.marked();
        int[] indices = scores.scoredIndices();
        if (indices.length == 0) {
            return marked;
        }
        ScoredGroup intact = ChannelScores.zeroFilled(marked.at(indices));
        double[] composed = composed(intact);
        List<Completion> completions = new ArrayList<>(marked.group().completions());
        for (int i = 0; i < indices.length; i++) {
            marked.rewards()[indices[i]] = composed[i];
            completions.set(indices[i], withTurnRewards(intact, i));
        }
        return new ScoredGroup(marked.group().with(completions), marked.channels(), marked.rewards());
    }

    private Completion withTurnRewards(ScoredGroup scored, int index) {
        Completion completion = scored.group().completions().get(index);
        if (!completion.extra().containsKey(Completion.EPISODE)) {
            return completion;
        }
        int turns = completion.trace().turnEnds().length;
        String about = ChannelWorker.about(scored.group());
        double[] rewards = composer.call(about, it -> it.turnRewards(scored.channels(), index, turns));
        composer.check(
                (rewards.length == 0 || rewards.length == turns)
                        && DoubleStream.of(rewards).allMatch(Double::isFinite),
                "turn rewards " + Arrays.toString(rewards),
                "must be none, or a finite one for each of %d turns".formatted(turns),
                about);
        String joined = DoubleStream.of(rewards).mapToObj(Double::toString).collect(Collectors.joining(","));
        return joined.isEmpty() ? completion : completion.with(Completion.TURN_REWARDS, joined);
    }

    private double[] composed(ScoredGroup judged) {
        Group group = judged.group();
        SortedMap<String, Scores> scores = judged.channels();
        StepContext context = channels.context(group, channels.context().seed().at("compose"));
        return composer.call(
                        ChannelWorker.about(group),
                        it -> ChannelWorker.checked(composer, group, Scores.of(it.compose(group, scores, context))))
                .values();
    }

    @Override
    public List<Sampler.WeightedReward> weightedRewards() {
        return channels.rewards().entrySet().stream()
                .map(channel ->
                        new Sampler.WeightedReward(channel.getKey(), channel.getValue(), weight(channel.getKey())))
                .filter(channel -> channel.weight() != 0)
                .toList();
    }

    private double weight(String channel) {
        return composer.component()
                .linearWeight(channel)
                .orElseThrow(() -> RunException.input(
                        "Invalid composer: must be weighted-sum, because the sampler differentiates the reward"));
    }

    @Override
    public StepContext step() {
        return channels.context();
    }
}
