package org.waggle.executor.reward.judge;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Seed;

/**
 * Completions that a judge sees together, and how often it is asked about them.
 *
 * @param places of the completions in their group, from 0, in the order in which they are shown
 * @param votes how often, at least 1
 * @param seed of the judge's draws
 */
record Ballot(List<Integer> places, int votes, Seed seed) {
    /** All completions together, in another order for each vote: judges favour places. */
    static List<Ballot> together(Group group, int votes, Seed seed) {
        // The rounds of a step are judged one by one, with the same seed.
        Seed round = seed.at(
                group.completions().stream().mapToInt(Completion::sample).min().orElse(0));
        return IntStream.range(0, votes)
                .mapToObj(vote -> {
                    Seed own = round.at(vote);
                    List<Integer> order = IntStream.range(0, group.size())
                            .boxed()
                            .sorted(Comparator.comparingLong((Integer place) ->
                                            own.at("order").at(place).bits())
                                    .thenComparing(Comparator.naturalOrder()))
                            .toList();
                    return new Ballot(order, 1, own.at("reply"));
                })
                .toList();
    }
}
