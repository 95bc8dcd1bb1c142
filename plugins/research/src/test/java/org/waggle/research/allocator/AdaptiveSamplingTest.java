package org.waggle.research.allocator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.spi.Allocator.Allotment;
import org.waggle.executor.Examples;

class AdaptiveSamplingTest {
    private static final AdaptiveSampling BALANCED = new AdaptiveSampling(2, 2, 4, 3, 0.7);
    private static final AdaptiveSampling ONE_RIGHT = new AdaptiveSampling(1, 0, 4, 3, 0.7);

    private static GroupSummary group(int problem, double... rewards) {
        return Examples.groupSummary(
                new GroupId(1, 0, problem),
                "problem " + problem,
                Examples.summary(rewards).samples());
    }

    private static List<Integer> next(AdaptiveSampling allocator, List<List<GroupSummary>> drawn) {
        return allocator.next(3, drawn, Examples.CONTEXT).stream()
                .peek(allotment -> assertThat(allotment.samples()).isEqualTo(4))
                .map(Allotment::problem)
                .toList();
    }

    @Test
    void aProblemIsSampledUntilItHasEnoughOfBothKinds() {
        assertThat(next(BALANCED, List.of())).containsExactly(0, 1, 2);
        List<GroupSummary> first = List.of(group(0, 1, 0, 0, 1), group(1, 1, 1, 1, 1), group(2, 0, 0, 0, 1));
        assertThat(next(BALANCED, List.of(first))).containsExactly(1, 2);
        // Problem 2 has its second right one now; problem 1 has a single wrong one.
        List<GroupSummary> second = List.of(group(1, 1, 0, 1, 1), group(2, 0, 1, 0, 0));
        assertThat(next(BALANCED, List.of(first, second))).containsExactly(1);
    }

    @Test
    void oneKindAloneMayBeWanted() {
        List<GroupSummary> first = List.of(group(0, 1, 1, 1, 1), group(1, 0, 0, 0, 0), group(2, 0, 0, 0, 1));
        assertThat(next(ONE_RIGHT, List.of(first))).containsExactly(1);
    }

    @Test
    void roundsAreLimited() {
        List<GroupSummary> wrong = List.of(group(0, 0, 0, 0, 0));
        assertThat(next(ONE_RIGHT, List.of(wrong, wrong))).containsExactly(0, 1, 2);
        assertThat(next(ONE_RIGHT, List.of(wrong, wrong, wrong))).isEmpty();
    }

    @Test
    void theThresholdItselfIsWrongAndWhatWasDroppedIsNothing() {
        GroupSummary dropped = new GroupSummary(new GroupId(1, 0, 1), "problem 1", List.of(), 4, LoggedMetrics.NONE, 0);
        List<GroupSummary> first = List.of(group(0, 0.7, 0.7, 0.71, 0.9), dropped, group(2, 0.7, 0.7, 0.7, 0.71));
        assertThat(next(BALANCED, List.of(first))).containsExactly(1, 2);
    }

    @Test
    void badSettingsAreRefused() {
        assertThatThrownBy(() -> new AdaptiveSampling(-1, 2, 8, 4, 0.7)).hasMessage("Invalid right: -1 (must be >= 0)");
        assertThatThrownBy(() -> new AdaptiveSampling(0, 0, 8, 4, 0.7))
                .hasMessage("Invalid wrong: 0 (must be >= 0, and >= 1 if right is 0)");
        assertThatThrownBy(() -> new AdaptiveSampling(2, 2, 0, 4, 0.7)).hasMessage("Invalid samples: 0 (must be >= 1)");
        assertThatThrownBy(() -> new AdaptiveSampling(2, 3, 2, 2, 0.7))
                .hasMessage("Invalid rounds: 2 (must be >= 1 and allow the 5 required completions)");
        assertThatThrownBy(() -> new AdaptiveSampling(2, 2, 8, 4, Double.NaN))
                .hasMessage("Invalid threshold: NaN (must be finite)");
    }
}
