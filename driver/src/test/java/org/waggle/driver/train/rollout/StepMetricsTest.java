package org.waggle.driver.train.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.StopReason;

class StepMetricsTest {
    private static SampleSummary sample(int index, double score) {
        return new SampleSummary(
                index,
                score,
                new TreeMap<>(Map.of("rm", score)),
                1,
                1,
                0,
                0,
                StopReason.END_OF_SEQUENCE,
                0,
                Double.NaN,
                false);
    }

    private static GroupSummary group(int dropped, SampleSummary... samples) {
        return new GroupSummary(new GroupId(1, 0, 0), "p", List.of(samples), dropped, LoggedMetrics.NONE, 0);
    }

    @Test
    void everyTrainedTokenCountsAlikeInTheEntropy() {
        SampleSummary brief =
                new SampleSummary(0, 0, new TreeMap<>(), 9, 1, 4, 0, StopReason.END_OF_SEQUENCE, 0, Double.NaN, false);
        SampleSummary lengthy =
                new SampleSummary(1, 0, new TreeMap<>(), 9, 3, 2, 0, StopReason.END_OF_SEQUENCE, 0, Double.NaN, false);

        assertThat(StepMetrics.of(List.of(group(0, brief, lengthy)))).containsEntry("entropy", 2.5);
    }

    @Test
    void tiesAndFailuresCountAsErrors() {
        List<GroupSummary> pairs = List.of(
                group(0, sample(0, 2), sample(1, 1)),
                group(0, sample(0, 1), sample(1, 2)),
                group(0, sample(0, 1), sample(1, 1)),
                group(1, sample(0, 5)));

        assertThat(StepMetrics.ofPairs(pairs)).isEqualTo(Map.of("pair_accuracy/rm", 0.25));
    }

    @Test
    void singleCompletionsHaveNoPairAccuracy() {
        assertThat(StepMetrics.ofPairs(List.of(group(0, sample(0, 1))))).isEmpty();
    }
}
