package org.waggle.executor.learn.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.Selector;
import org.waggle.executor.Examples;

class SelectorsTest {
    /** Sample indices that a selector takes of one group. */
    private static List<Integer> selected(Selector selector, double... rewards) {
        return selector.select(List.of(Examples.summary(rewards)), Examples.CONTEXT).stream()
                .peek(pick -> assertThat(pick.samples()).hasSize(1))
                .map(pick -> pick.samples()[0])
                .toList();
    }

    @Test
    void allTakesEverything() {
        assertThat(selected(new All(), 0, 1, 0)).containsExactly(0, 1, 2);
    }

    @Test
    void picksCarryTheirGroupAndWeightOne() {
        Pick pick = new All().select(Examples.summary(1)).get(0);
        assertThat(pick.group()).isEqualTo(Examples.summary(1).id());
        assertThat(pick.weight()).isEqualTo(1);
        assertThat(pick.label()).isEqualTo(1);
    }

    @Test
    void equalRewardsAreDropped() {
        assertThat(selected(new DropZeroVariance(), 1, 1, 1)).isEmpty();
        assertThat(selected(new DropZeroVariance(), 0, 0)).isEmpty();
        assertThat(selected(new DropZeroVariance(), 0, 1, 0)).containsExactly(0, 1, 2);
    }

    @Test
    void theBestOfAGroupIsTheFirstOfEquals() {
        assertThat(selected(new BestOfGroup(0, false, List.of(), List.of()), 0.2, 0.9, 0.9, 0.1))
                .containsExactly(1);
        assertThat(selected(new BestOfGroup(-10, false, List.of(), List.of()), -1, -2))
                .containsExactly(0);
    }

    @Test
    void aGroupWhoseBestIsTooBadIsSkipped() {
        assertThat(selected(new BestOfGroup(1, false, List.of(), List.of()), 0.2, 0.9))
                .isEmpty();
        assertThat(selected(new BestOfGroup(1, false, List.of(), List.of()), 0.2, 1))
                .containsExactly(1);
        assertThat(selected(new BestOfGroup(0, false, List.of(), List.of()))).isEmpty();
    }

    @Test
    void theBestIsPairedWithTheWorst() {
        List<Pick> picks = new BestAndWorst(0.5).select(Examples.summary(0.3, 0.9, 0.1, 0.9, 0.1));
        assertThat(picks).hasSize(1);
        assertThat(picks.get(0).samples()).containsExactly(1, 2);
        assertThat(new BestAndWorst(0.5).picksPairs()).isTrue();
        assertThat(new All().picksPairs()).isFalse();
    }

    @Test
    void whatIsTooCloseIsNoPair() {
        assertThat(new BestAndWorst(0.5).select(Examples.summary(0.3, 0.7))).isEmpty();
        assertThat(new BestAndWorst(0.5).select(Examples.summary(1, 1))).isEmpty();
        assertThat(new BestAndWorst(0.5).select(Examples.summary())).isEmpty();
        assertThatThrownBy(() -> new BestAndWorst(0))
                .hasMessage("Invalid min-gap: 0.0 (must be > 0: equal rewards do not define a preference)");
    }

    @Test
    void theThresholdItselfIsNotAboveIt() {
        assertThat(selected(new AboveThreshold(0, true, List.of(), List.of()), -4, -1, -5, -2))
                .containsExactly(1, 3);
        assertThat(selected(new AboveThreshold(0.5, false, List.of(), List.of()), 0.5, 0.6, 0.4, 1))
                .containsExactly(1, 3);
    }

    @Test
    void everyGroupOfABatchIsLookedAt() {
        List<Pick> picks = new BestOfGroup(0, false, List.of(), List.of())
                .select(List.of(Examples.summary(0, 1), Examples.summary(1, 0)), Examples.CONTEXT);
        assertThat(picks).extracting(pick -> pick.samples()[0]).containsExactly(1, 0);
    }

    @Test
    void limitsMustBeFinite() {
        assertThatThrownBy(() -> new BestOfGroup(Double.NaN, false, List.of(), List.of()))
                .hasMessage(
                        "Invalid min-reward: NaN (must be finite; anything below the lowest reward skips no group)");
        assertThatThrownBy(() -> new AboveThreshold(Double.NaN, false, List.of(), List.of()))
                .hasMessage("Invalid threshold: NaN (must be finite)");
    }

    @Test
    void blankCompletionsCanBeSkipped() {
        assertThat(new BestOfGroup(0, true, List.of(), List.of()).select(tied("", " \n")))
                .isEmpty();
        assertThat(new BestOfGroup(0, true, List.of(), List.of())
                        .select(tied("", "a"))
                        .get(0)
                        .samples())
                .containsExactly(1);
        assertThat(new BestOfGroup(0, false, List.of(), List.of())
                        .select(tied("", "a"))
                        .get(0)
                        .samples())
                .containsExactly(0);
    }

    /** The completion of sample i has i + 1 tokens, so a weight shows the tokens of its micro-batch. */
    @Test
    void microBatchesWeighTheSameInATokenMean() {
        List<Pick> picks =
                new MicroBatchMeans(2, true).select(List.of(Examples.summary(new double[6])), Examples.CONTEXT);

        assertThat(picks).extracting(pick -> pick.samples()[0]).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
        for (int first = 0; first < picks.size(); first += 2) {
            int tokens = picks.get(first).samples()[0] + picks.get(first + 1).samples()[0] + 2;
            assertThat(picks.subList(first, first + 2)).extracting(Pick::weight).containsOnly(21.0 / 3 / tokens);
        }
    }

    private static GroupSummary tied(String... texts) {
        return new ScoredGroup(Examples.group(Examples.PROBLEM, texts), Map.of(), new double[texts.length]).summary();
    }
}
