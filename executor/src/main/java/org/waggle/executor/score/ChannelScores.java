package org.waggle.executor.score;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Remark;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;

/**
 * A group's scores from the reward channels.
 *
 * @param channels scores by channel; NaN where the channel failed or does not apply
 * @param failures failure messages by zero-based completion index; empty unless such completions are dropped
 */
record ChannelScores(Group group, SortedMap<String, Scores> channels, SortedMap<Integer, String> failures) {
    private static final Set<String> RESERVED = Set.of(
            Completion.OPENED,
            Completion.ENDS_IN_REASONING,
            Completion.WITH_CALLS,
            Completion.GRADIENT_NORM,
            Completion.EPISODE,
            Completion.EPISODE_FAILURE,
            Completion.TURN_REWARDS,
            ScoredGroup.FAILURE);

    /**
     * Merges a group's results from the individual reward channels. A completion that several channels failed on keeps
     * the first failure message. A completion to which no channel applies is dropped.
     */
    static ChannelScores merge(Group group, List<ChannelScores> parts) {
        ChannelScores all = new ChannelScores(group, new TreeMap<>(), new TreeMap<>());
        for (ChannelScores part : parts) {
            all.channels.putAll(part.channels);
            part.failures.forEach((index, reason) -> all.failures.putIfAbsent(index, reason));
        }
        IntStream.range(0, parts.isEmpty() ? 0 : group.size())
                .filter(index -> !all.anyApplies(index))
                .forEach(index -> all.failures.put(
                        index,
                        "No reward applies: %s returned None".formatted(String.join(", ", all.channels.keySet()))));
        return all;
    }

    private boolean anyApplies(int index) {
        return channels.values().stream().anyMatch(scores -> scores.applies(index));
    }

    /** Returns the number of completions that a reward failed on, excluding completions to which no reward applies. */
    int failed() {
        return (int) failures.keySet().stream().filter(this::anyApplies).count();
    }

    /** Returns the indices of the completions without failures. */
    int[] scoredIndices() {
        return IntStream.range(0, group.size())
                .filter(index -> !failures.containsKey(index))
                .toArray();
    }

    /**
     * Returns the group before reward composition, with the channels' remarks and failures attached to its completions.
     */
    ScoredGroup marked() {
        List<Completion> completions =
                IntStream.range(0, group.size()).mapToObj(this::annotated).toList();
        return ScoredGroup.uncomposed(group.with(completions), channels);
    }

    /**
     * Returns the group with its NaN channel scores replaced by 0, for composers and evaluators. As in TRL's nansum, a
     * reward that does not apply then contributes nothing.
     */
    static ScoredGroup zeroFilled(ScoredGroup scored) {
        SortedMap<String, Scores> filled = new TreeMap<>(scored.channels());
        filled.replaceAll((name, scores) -> new Scores(
                DoubleStream.of(scores.values())
                        .map(value -> Double.isNaN(value) ? 0 : value)
                        .toArray(),
                scores.steps(),
                scores.remarks()));
        return new ScoredGroup(scored.group(), filled, scored.rewards());
    }

    private Completion annotated(int index) {
        Map<String, String> extra = new TreeMap<>(LoggedMetrics.concat(channels.values().stream()
                        .map(scores ->
                                new LoggedMetrics(scores.remarks().get(index).metrics())))
                .asExtra());
        channels.forEach((name, scores) -> {
            Remark remark = scores.remarks().get(index);
            if (!remark.words().isEmpty()) {
                extra.put(ScoredGroup.WORDS + name, remark.words());
            }
            remark.columns().forEach((column, value) -> {
                boolean isTaken = extra.containsKey(column)
                        || RESERVED.contains(column)
                        || column.startsWith(LoggedMetrics.PREFIX);
                extra.put(isTaken ? name + "." + column : column, value);
            });
        });
        if (failures.containsKey(index)) {
            extra.put(ScoredGroup.FAILURE, failures.get(index));
        }
        Completion completion = group.completions().get(index);
        for (Map.Entry<String, String> entry : extra.entrySet()) {
            completion = completion.with(entry.getKey(), entry.getValue());
        }
        return completion;
    }
}
