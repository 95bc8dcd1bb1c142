package org.waggle.executor.score;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;

/**
 * What the channels said of a group.
 *
 * @param group the group
 * @param channels scores by channel; NaN where the channel failed
 * @param failures why a channel failed, by the completion's place from 0; empty unless such completions are dropped
 */
record Judged(Group group, SortedMap<String, Scores> channels, SortedMap<Integer, String> failures) {
    /** Merges the results of single channels; a completion keeps the first of its failures. */
    static Judged merge(Group group, List<Judged> parts) {
        Judged all = new Judged(group, new TreeMap<>(), new TreeMap<>());
        for (Judged part : parts) {
            all.channels.putAll(part.channels);
            part.failures.forEach((index, reason) -> all.failures.putIfAbsent(index, reason));
        }
        return all;
    }

    /** Places of the completions that every channel has judged. */
    int[] places() {
        return IntStream.range(0, group.size())
                .filter(place -> !failures.containsKey(place))
                .toArray();
    }

    /** The group, not composed yet; completions have what was said of them, or why they were not judged. */
    ScoredGroup marked() {
        List<Completion> completions = new ArrayList<>(group.completions());
        channels.forEach((name, scores) -> {
            for (int place = 0; place < completions.size(); place++) {
                String words = scores.remarks().get(place).words();
                if (!words.isEmpty()) {
                    completions.set(place, completions.get(place).with(ScoredGroup.WORDS + name, words));
                }
            }
        });
        failures.forEach(
                (place, why) -> completions.set(place, completions.get(place).with(ScoredGroup.FAILURE, why)));
        return ScoredGroup.uncomposed(group.with(completions), channels);
    }
}
