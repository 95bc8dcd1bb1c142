package org.waggle.executor.rollout.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.spi.Allocator.Allotment;
import org.waggle.executor.Examples;

class DynamicSamplingTest {
    private static final DynamicSampling TWO = new DynamicSampling(2, 4);
    private static final GroupSummary DIFFERING = Examples.summary(0, 1);
    private static final GroupSummary EQUAL = Examples.summary(1, 1);

    private static List<Integer> next(int problems, List<List<GroupSummary>> drawn) {
        return TWO.next(problems, drawn, Examples.CONTEXT).stream()
                .map(Allotment::problem)
                .toList();
    }

    @Test
    void problemsAreDrawnUntilEnoughGroupsDiffer() {
        assertThat(TWO.next(9, List.of(), Examples.CONTEXT)).containsExactly(new Allotment(0, 4), new Allotment(1, 4));
        assertThat(next(9, List.of(List.of(DIFFERING, DIFFERING)))).isEmpty();
        // One of two differed, so the one that is lacking takes two more.
        assertThat(next(9, List.of(List.of(DIFFERING, EQUAL)))).containsExactly(2, 3);
        assertThat(next(9, List.of(List.of(DIFFERING, EQUAL), List.of(EQUAL, EQUAL))))
                .containsExactly(4, 5, 6, 7);
    }

    @Test
    void theStepsProblemsAreTheMostThatAreDrawn() {
        assertThat(next(3, List.of(List.of(EQUAL, EQUAL)))).containsExactly(2);
        assertThat(next(3, List.of(List.of(EQUAL, EQUAL), List.of(EQUAL)))).isEmpty();
    }
}
