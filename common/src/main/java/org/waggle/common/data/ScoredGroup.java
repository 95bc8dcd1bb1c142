package org.waggle.common.data;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * A group with its rewards.
 *
 * @param group the completions
 * @param channels each reward channel's scores, sorted by name
 * @param rewards composed rewards, [completions]; NaN for a completion that is dropped, as when a channel fails on it
 */
public record ScoredGroup(Group group, SortedMap<String, Scores> channels, double[] rewards) {
    /** Key in {@link Completion#extra} of the reason why a completion was dropped. */
    public static final String FAILURE = "reward_failure";

    /** Prefix of the key in {@link Completion#extra} for a channel's text output; the channel's name follows. */
    public static final String WORDS = "judge/";

    /** Copies and sorts the channels. */
    public ScoredGroup(Group group, Map<String, Scores> channels, double[] rewards) {
        this(group, new TreeMap<>(channels), rewards);
    }

    /**
     * Returns a group with channel scores only. Its composed rewards are NaN, so they cannot be mistaken for real ones.
     */
    public static ScoredGroup uncomposed(Group group, Map<String, Scores> channels) {
        double[] rewards = new double[group.size()];
        Arrays.fill(rewards, Double.NaN);
        return new ScoredGroup(group, channels, rewards);
    }

    /** Returns the summary that the driver uses for selection and metrics. */
    public GroupSummary summary() {
        return new GroupSummary(
                group.id(),
                group.problem().id(),
                IntStream.of(places())
                        .mapToObj(place -> SampleSummary.of(this, place))
                        .toList(),
                group.size() - places().length,
                LoggedMetrics.of(group),
                group.promptTokens().length);
    }

    /** Returns the list positions of the completions that were not dropped. */
    public int[] places() {
        return IntStream.range(0, group.size())
                .filter(place -> !Double.isNaN(rewards[place]))
                .toArray();
    }

    /** Returns the completions at the given list positions, with their scores and rewards. */
    public ScoredGroup at(int... places) {
        SortedMap<String, Scores> kept = new TreeMap<>();
        channels.forEach((name, scores) -> kept.put(name, scores.at(places)));
        return new ScoredGroup(
                group.with(
                        IntStream.of(places).mapToObj(group.completions()::get).toList()),
                kept,
                IntStream.of(places).mapToDouble(place -> rewards[place]).toArray());
    }

    /** Returns this group with the completions of a later rollout round appended. */
    public ScoredGroup followedBy(ScoredGroup later) {
        Map<String, Scores> joined = new TreeMap<>(channels);
        later.channels.forEach((name, scores) -> joined.merge(name, scores, Scores::followedBy));
        double[] all = DoubleStream.concat(DoubleStream.of(rewards), DoubleStream.of(later.rewards))
                .toArray();
        return new ScoredGroup(Group.concat(List.of(group, later.group)), joined, all);
    }
}
