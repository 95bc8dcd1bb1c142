package org.waggle.executor.score.reward.judge;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Seed;

/**
 * The completions shown to an LLM judge in one prompt.
 *
 * @param places zero-based indices of the judged texts, in display order
 * @param votes number of verdicts to sample, at least 1
 * @param seed the judge's sampling seed
 */
record Ballot(List<Integer> places, int votes, Seed seed) {
    /**
     * Returns one ballot (judge prompt) per vote. Each shows all of the group's completions, shuffled to counter
     * position bias.
     */
    static List<Ballot> together(Group group, int votes, Seed seed) {
        // A step's sampling rounds are judged separately but share a seed, so derive one each.
        Seed round = seed.at(
                group.completions().stream().mapToInt(Completion::sample).min().orElse(0));
        return IntStream.range(0, votes)
                .mapToObj(vote -> {
                    Seed own = round.at(vote);
                    List<Integer> order = IntStream.range(0, group.size())
                            .boxed()
                            .sorted(Comparator.comparingLong((Integer index) ->
                                            own.at("order").at(index).bits())
                                    .thenComparing(Comparator.naturalOrder()))
                            .toList();
                    return new Ballot(order, 1, own.at("reply"));
                })
                .toList();
    }
}
