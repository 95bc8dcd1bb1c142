package org.waggle.flow.method;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;

/**
 * B²-DiffuRL's selection (arXiv:2503.11240). Keeps a group's best sample if its reward is more than {@code threshold}
 * standard deviations above the prompt's recent mean, and the worst sample if it is that far below.
 */
@Doc("Trains on a group's best and worst completion, where they stand out among the prompt's recent rewards"
        + " (B²-DiffuRL).")
public record Extremes(
        @Default("0.5") @Doc("Standard deviations that the best must be above the mean, and the worst below; >= 0.")
        double threshold,

        @Default("8") @Doc(PromptHistory.DOC) int history)
        implements Selector {
    public Extremes {
        Check.nonNegative("threshold", threshold);
        PromptHistory.check(history);
    }

    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        SortedMap<String, Moments> moments = PromptHistory.pooled(batch, context, history);
        Comparator<SampleSummary> byReward = Comparator.comparingDouble(SampleSummary::reward);
        return batch.stream()
                .flatMap(group -> {
                    Moments among = moments.getOrDefault(group.problem(), Moments.NONE);
                    return Stream.of(
                                    group.samples().stream()
                                            .max(byReward)
                                            .filter(best -> ZScores.of(best.reward(), among) > threshold),
                                    group.samples().stream()
                                            .min(byReward)
                                            .filter(worst -> ZScores.of(worst.reward(), among) < -threshold))
                            .flatMap(Optional::stream)
                            .map(sample -> Pick.of(group.id(), sample.sample()));
                })
                .toList();
    }

    @Override
    public SortedMap<String, Double> stateAfter(List<GroupSummary> batch, StepContext context) {
        return PromptHistory.after(batch, context, history);
    }
}
