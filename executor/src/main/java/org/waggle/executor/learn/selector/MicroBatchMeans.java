package org.waggle.executor.learn.selector;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;

/**
 * Divides a batch's completions at random into M micro-batches. With T_m the trained tokens of micro-batch m, and T
 * those of all, each of its completions gets
 *
 * <pre>weight = T / (M T_m)</pre>
 *
 * The token mean of a loss is then the mean of the micro-batches' own token means.
 */
@Doc("Trains on every completion, weighted so that token-mean averages within random micro-batches and then over them,"
        + " as TRL's bnpo does with gradient accumulation. With several mini-batches, set split-groups.")
public record MicroBatchMeans(
        @Doc("Completions of a micro-batch, >= 1.") int size,

        @Default("true")
        @Doc("Whether the tokens of truncated completions count; set it to false with the advantage mask-truncated.")
        boolean countsTruncated)
        implements Selector {
    public MicroBatchMeans {
        Check.that(size >= 1, "size", size, "must be >= 1");
    }

    private record Member(GroupId group, SampleSummary sample) {
        long place(Seed seed) {
            return group.under(seed).at(sample.sample()).bits();
        }
    }

    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        List<Member> shuffled = batch.stream()
                .flatMap(group -> group.samples().stream().map(sample -> new Member(group.id(), sample)))
                .sorted(Comparator.comparingLong(member -> member.place(context.seed())))
                .toList();
        double meanTokens = tokens(shuffled) / Math.ceil((double) shuffled.size() / size);
        List<Pick> picks = new ArrayList<>();
        for (int from = 0; from < shuffled.size(); from += size) {
            List<Member> members = shuffled.subList(from, Math.min(from + size, shuffled.size()));
            double weight = tokens(members) == 0 ? 1 : meanTokens / tokens(members);
            members.forEach(member -> picks.add(
                    new Pick(member.group(), new int[] {member.sample().sample()}, weight, 1)));
        }
        return picks;
    }

    private long tokens(List<Member> members) {
        return members.stream()
                .map(Member::sample)
                .filter(sample -> countsTruncated || sample.stop() != StopReason.LENGTH)
                .mapToLong(SampleSummary::trainedTokens)
                .sum();
    }
}
