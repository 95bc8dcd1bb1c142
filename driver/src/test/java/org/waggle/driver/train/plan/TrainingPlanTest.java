package org.waggle.driver.train.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.failure.RunException;
import org.waggle.executor.Examples;
import org.waggle.executor.model.policy.Modality.TokenCost;

class TrainingPlanTest {
    private static final Seed SEED = new Seed(1);
    private static final List<TokenCost> TEXT = List.of(TokenCost.TEXT);
    private static final TrainingPlan.BatchLayout CUT = new TrainingPlan.BatchLayout(1, 1, false, TEXT, 2, 8, Map.of());

    private static SampleSummary sample(int index, int tokens, int trainedTokens) {
        return new SampleSummary(
                index, 0, new TreeMap<>(), tokens, trainedTokens, 0, 0, StopReason.LENGTH, 0, Double.NaN, false);
    }

    private static GroupSummary group(int ordinal, SampleSummary... samples) {
        return Examples.groupSummary(new GroupId(1, 0, ordinal), "p" + ordinal, List.of(samples));
    }

    @Test
    void theNormaliserCountsOnlyTokensThatCountInTheLoss() {
        GroupSummary first = group(0, sample(0, 5, 2), sample(1, 4, 4));
        GroupSummary second = group(1, sample(0, 3, 0));
        List<Pick> picks = List.of(Pick.of(first.id(), 0), Pick.of(first.id(), 1), Pick.of(second.id(), 0));
        assertThat(TrainingPlan.of(picks, List.of(first, second), CUT, SEED).totals())
                .containsExactly(new BatchTotals(3, 3, 6, 8));
    }

    @Test
    void anUpdateWithoutATokenThatCountsHasNoWork() {
        GroupSummary first = group(0, sample(0, 5, 5));
        GroupSummary second = group(1, sample(0, 3, 3));
        List<Pick> picks = List.of(Pick.of(first.id(), 0), Pick.of(second.id(), 0));
        TrainingPlan plan = TrainingPlan.of(
                picks, List.of(first, second), new TrainingPlan.BatchLayout(1, 2, false, TEXT, 2, 8, Map.of()), SEED);
        TrainingPlan counted = plan.withTokens(new long[] {0, 2});
        assertThat(counted.hasWork(0)).isFalse();
        assertThat(counted.totals(1)).containsExactly(new BatchTotals(1, 1, 2, 8));
    }

    private static TrainingPlan twoGroupsOfThree(TrainingPlan.BatchLayout layout) {
        List<GroupSummary> batch = List.of(
                group(0, sample(0, 1, 1), sample(1, 2, 2), sample(2, 4, 4)),
                group(1, sample(0, 8, 8), sample(1, 16, 16), sample(2, 32, 32)));
        List<Pick> picks = batch.stream()
                .flatMap(group -> group.samples().stream().map(sample -> Pick.of(group.id(), sample.sample())))
                .toList();
        return TrainingPlan.of(picks, batch, layout, SEED);
    }

    @Test
    void splitGroupsGiveEqualUpdatesThatUseEachCompletionOncePerEpoch() {
        TrainingPlan plan = twoGroupsOfThree(new TrainingPlan.BatchLayout(2, 3, true, TEXT, 2, 32, Map.of()));

        assertThat(plan.totals()).hasSize(6).allMatch(total -> total.sequences() == 2 && total.meanTokens() == 21);
        // Each completion's length is another bit.
        for (List<BatchTotals> epoch :
                List.of(plan.totals().subList(0, 3), plan.totals().subList(3, 6))) {
            assertThat(epoch.stream().mapToLong(BatchTotals::tokens).reduce(0, (a, b) -> a | b))
                    .isEqualTo(63);
        }
    }

    @Test
    void theMeanTokenCountIncludesMaskedUpdatesButNotEmptyOnes() {
        TrainingPlan masked = twoGroupsOfThree(new TrainingPlan.BatchLayout(1, 3, true, TEXT, 2, 32, Map.of()))
                .withTokens(new long[] {0, 2, 7});
        TrainingPlan sparse = twoGroupsOfThree(new TrainingPlan.BatchLayout(1, 12, true, TEXT, 2, 32, Map.of()));

        assertThat(masked.totals(1)).containsExactly(new BatchTotals(2, 2, 2, 32, 3));
        assertThat(sparse.totals())
                .filteredOn(total -> total.items() > 0)
                .hasSize(6)
                .allMatch(total -> total.meanTokens() == 10.5);
    }

    @Test
    void lanesAreDealtByWhatIsComputed() {
        // 9 computed tokens (1 counts) against 2 + 3: the long group has a lane to itself.
        GroupSummary longest = group(0, sample(0, 9, 1));
        GroupSummary shorter = group(1, sample(0, 3, 3));
        GroupSummary shortest = group(2, sample(0, 2, 2));
        List<GroupSummary> batch = List.of(longest, shorter, shortest);
        TrainingPlan plan = TrainingPlan.of(
                batch.stream().map(group -> Pick.of(group.id(), 0)).toList(), batch, CUT, SEED);
        assertThat(plan.places().values())
                .extracting(places -> places.get(0).lane())
                .containsExactly(0, 1, 1);
    }

    @Test
    void aGroupIsSplitBetweenItsItemsAndKeepsItsTotals() {
        GroupSummary group =
                group(0, sample(0, 500, 500), sample(1, 400, 400), sample(2, 300, 300), sample(3, 200, 100));
        List<Pick> pairs =
                List.of(new Pick(group.id(), new int[] {0, 3}, 1, 1), new Pick(group.id(), new int[] {1, 2}, 1, 1));
        TrainingPlan plan = TrainingPlan.of(
                pairs, List.of(group), new TrainingPlan.BatchLayout(1, 1, false, TEXT, 4, 8, Map.of()), SEED);
        assertThat(plan.places().get(group.id()))
                .containsExactly(
                        new TrainingPlan.Assignment(pairs.get(0), 0, 0, 0, 0),
                        new TrainingPlan.Assignment(pairs.get(1), 0, 0, 0, 1));
        assertThat(plan.totals()).containsExactly(new BatchTotals(2, 4, 1300, 8));
    }

    @Test
    void aLongPromptKeepsAGroupWholeUnlessTheModelDoesNotPayForIt() {
        GroupSummary group = new GroupSummary(
                new GroupId(1, 0, 0),
                "p",
                List.of(sample(0, 300, 300), sample(1, 300, 300)),
                0,
                LoggedMetrics.NONE,
                8000);
        assertThat(lanes(group, TokenCost.TEXT)).containsExactly(0, 0);
        assertThat(lanes(group, new TokenCost(0, 1))).containsExactly(0, 1);
    }

    @Test
    void aFewDenoisingStepsAreWorthSplitting() {
        GroupSummary group = group(0, sample(0, 10, 10), sample(1, 10, 10));
        assertThat(lanes(group, TokenCost.TEXT)).containsExactly(0, 0);
        assertThat(lanes(group, new TokenCost(0, 1024))).containsExactly(0, 1);
    }

    /** Returns the lanes, out of two, of a group's first two completions. */
    private static List<Integer> lanes(GroupSummary group, TokenCost cost) {
        List<Pick> picks = List.of(Pick.of(group.id(), 0), Pick.of(group.id(), 1));
        return TrainingPlan.of(
                        picks,
                        List.of(group),
                        new TrainingPlan.BatchLayout(1, 1, false, List.of(cost), 2, 8, Map.of()),
                        SEED)
                .places()
                .values()
                .stream()
                .flatMap(List::stream)
                .map(TrainingPlan.Assignment::lane)
                .toList();
    }

    @Test
    void picksOfWhatWasNotDrawnAreRefused() {
        GroupSummary group = group(0, sample(3, 5, 5));
        assertThatThrownBy(() -> TrainingPlan.of(List.of(Pick.of(group.id(), 0)), List.of(group), CUT, SEED))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid sample: 0 (must be one of the 1 samples of group s000001-n0-g00000)");
        assertThatThrownBy(() -> TrainingPlan.of(List.of(Pick.of(group.id(), 3)), List.of(), CUT, SEED))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid pick: group s000001-n0-g00000 (must be in the batch)");
    }
}
