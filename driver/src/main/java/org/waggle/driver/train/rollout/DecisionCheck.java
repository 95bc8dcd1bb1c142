package org.waggle.driver.train.rollout;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.spi.Allocator.Allotment;
import org.waggle.executor.call.guard.Guarded;

/** Validates the output of allocators and selectors, so that errors name the component at fault. */
final class DecisionCheck {
    private DecisionCheck() {}

    /**
     * Checks that an allocator requests samples only for the step's problems, and for each at most once per sampling
     * round.
     */
    static List<Allotment> allotments(Guarded<?> allocator, int problems, List<Allotment> round, String about) {
        for (Allotment each : round) {
            allocator.check(
                    each.problem() >= 0 && each.problem() < problems,
                    "problem " + each.problem(),
                    "must be from 0 to " + (problems - 1),
                    about);
            allocator.check(
                    each.samples() >= 1,
                    each.samples() + " samples",
                    "must be >= 1",
                    about + ", problem " + each.problem());
        }
        long distinct = round.stream().map(Allotment::problem).distinct().count();
        allocator.check(distinct == round.size(), round, "must request each problem at most once per round", about);
        return List.copyOf(round);
    }

    /** Checks that all values in a component's state are finite. */
    static SortedMap<String, Double> state(Guarded<?> component, SortedMap<String, Double> state, String about) {
        state.forEach((name, number) ->
                component.check(Double.isFinite(number), "state " + name + " is " + number, "must be finite", about));
        return new TreeMap<>(state);
    }

    /** Checks that picks refer to completions in the batch, and have finite weights and labels. */
    static List<Pick> picks(Guarded<?> selector, List<GroupSummary> batch, List<Pick> picks, String about) {
        Map<GroupId, GroupSummary> groups =
                batch.stream().collect(Collectors.toMap(GroupSummary::id, Function.identity()));
        for (Pick pick : picks) {
            GroupSummary group = groups.get(pick.group());
            selector.check(group != null, "group " + pick.group(), "must be in the batch", about);
            if (group != null) {
                check(selector, group, pick);
            }
        }
        return List.copyOf(picks);
    }

    private static void check(Guarded<?> selector, GroupSummary group, Pick pick) {
        String about = "group " + group.id();
        Set<Integer> drawn = group.samples().stream().map(SampleSummary::sample).collect(Collectors.toSet());
        selector.check(
                pick.samples().length > 0 && Arrays.stream(pick.samples()).allMatch(drawn::contains),
                "samples " + Arrays.toString(pick.samples()),
                "must be a subset of " + drawn,
                about);
        selector.check(Double.isFinite(pick.weight()), "weight " + pick.weight(), "must be finite", about);
        selector.check(Double.isFinite(pick.label()), "label " + pick.label(), "must be finite", about);
    }
}
