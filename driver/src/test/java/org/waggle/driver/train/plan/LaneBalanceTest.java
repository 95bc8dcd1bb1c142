package org.waggle.driver.train.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.driver.train.plan.LaneAssignment.GroupCost;
import org.waggle.executor.model.policy.Modality.TokenCost;

/** Counts the tokens of each gradient lane, with a prompt for every lane that has any of its group's items. */
class LaneBalanceTest {
    private static final int LANES = 64;
    private static final int PROMPT = 200;

    /** 512 groups of 16, with log-normal lengths that are correlated within a group. */
    private static final List<GroupSummary> BATCH =
            IntStream.range(0, 512).mapToObj(LaneBalanceTest::group).toList();

    private static GroupSummary group(int ordinal) {
        Seed seed = new Seed(1).at(ordinal);
        List<SampleSummary> samples = IntStream.range(0, 16)
                .mapToObj(sample -> {
                    double log = 0.5 * seed.normal() + 0.4 * seed.at(sample).normal();
                    int tokens = (int) Math.min(8192, 850 * Math.exp(log));
                    return new SampleSummary(
                            sample, 0, new TreeMap<>(), tokens, tokens, 0, 0, StopReason.LENGTH, 0, Double.NaN, false);
                })
                .toList();
        return new GroupSummary(new GroupId(1, 0, ordinal), "p", samples, 0, LoggedMetrics.NONE, PROMPT);
    }

    private static TrainingPlan plan(int miniBatches) {
        List<Pick> picks = BATCH.stream()
                .flatMap(group -> group.samples().stream().map(sample -> Pick.of(group.id(), sample.sample())))
                .toList();
        return TrainingPlan.of(
                picks,
                BATCH,
                new TrainingPlan.BatchLayout(1, miniBatches, false, List.of(TokenCost.TEXT), LANES, 8192, Map.of()),
                new Seed(2));
    }

    @ParameterizedTest
    @CsvSource({"1, 1.0, 1.03", "8, 2.0, 1.05", "16, 4.0, 1.10"})
    @Tag("slow")
    void theBusiestOf64LanesHasLittleMoreThanTheMean(int miniBatches, double wholeAtLeast, double atMost) {
        TrainingPlan plan = plan(miniBatches);
        double mean = 0;
        double whole = 0;
        double planned = 0;
        for (int update = 0; update < miniBatches; update++) {
            List<List<TrainingPlan.Assignment>> groups = groupsOf(plan, update);
            List<GroupCost> costs = groups.stream().map(LaneBalanceTest::cost).toList();
            int[][] lanes = groups.stream()
                    .map(group -> group.stream()
                            .mapToInt(TrainingPlan.Assignment::lane)
                            .toArray())
                    .toArray(int[][]::new);
            mean += (double) costs.stream().mapToLong(GroupCost::total).sum() / LANES;
            whole += busiest(costs, wholeGroups(costs, LANES), LANES);
            planned += busiest(costs, lanes, LANES);
        }
        String figures = String.format(
                Locale.ROOT,
                "%d mini-batches: the busiest lane has %.2f x the mean, and %.2f x with whole groups",
                miniBatches,
                planned / mean,
                whole / mean);
        if ("full".equals(System.getProperty("waggle.scale"))) {
            System.out.println(figures);
        }
        assertThat(whole / mean).as(figures).isGreaterThan(wholeAtLeast);
        assertThat(planned / mean).as(figures).isLessThan(atMost);
    }

    @Test
    void evenLanesKeepTheirGroupsWhole() {
        List<GroupCost> costs =
                groupsOf(plan(1), 0).stream().map(LaneBalanceTest::cost).toList();
        assertThat(withoutHomes(costs, LANES)).isEqualTo(wholeGroups(costs, LANES));
    }

    @Test
    void groupsAreSplitOnlyToSaveATenthOfTheBusiestLaneAnd256Tokens() {
        int splits = 0;
        for (int trial = 0; trial < 500; trial++) {
            Seed seed = new Seed(trial);
            int lanes = 1 + (int) seed.at("lanes").below(20);
            List<GroupCost> costs = randomCosts(seed);
            int[][] whole = wholeGroups(costs, lanes);
            int[][] assigned = withoutHomes(costs, lanes);
            if (!Arrays.deepEquals(assigned, whole)) {
                splits++;
                long before = busiest(costs, whole, lanes);
                assertThat(before - busiest(costs, assigned, lanes))
                        .as("trial %d", trial)
                        .isGreaterThanOrEqualTo(Math.max(256, before / 10));
            }
        }
        assertThat(splits).isBetween(50, 450);
    }

    /** Returns up to 29 groups, whose prompts and items range from nothing to thousands of tokens. */
    private static List<GroupCost> randomCosts(Seed seed) {
        int prompts = 1 << seed.at("prompts").below(14);
        int items = 1 << seed.at("items").below(14);
        return LongStream.range(0, seed.at("groups").below(30))
                .mapToObj(seed::at)
                .map(group -> new GroupCost(
                        group.at("prompt").below(prompts),
                        LongStream.rangeClosed(0, group.at("size").below(16))
                                .map(item -> group.at(item).below(items))
                                .toArray()))
                .toList();
    }

    private static List<List<TrainingPlan.Assignment>> groupsOf(TrainingPlan plan, int update) {
        return plan.places().values().stream()
                .filter(places -> places.get(0).update() == update)
                .toList();
    }

    private static GroupCost cost(List<TrainingPlan.Assignment> places) {
        return new GroupCost(
                PROMPT,
                places.stream()
                        .map(TrainingPlan.Assignment::pick)
                        .mapToLong(pick -> BATCH.get(pick.group().ordinal())
                                .sample(pick.samples()[0])
                                .tokens())
                        .toArray());
    }

    /** Gives each group, longest first, to the first lane with the fewest completion tokens. */
    private static int[][] wholeGroups(List<GroupCost> groups, int lanes) {
        long[] loads = new long[lanes];
        int[][] assigned = new int[groups.size()][];
        IntStream.range(0, groups.size())
                .boxed()
                .sorted(Comparator.comparingLong(group -> -groups.get(group).completions()))
                .forEachOrdered(group -> {
                    int lane = IntStream.range(0, lanes)
                            .reduce((first, next) -> loads[next] < loads[first] ? next : first)
                            .orElseThrow();
                    loads[lane] += groups.get(group).completions();
                    assigned[group] = new int[groups.get(group).items().length];
                    Arrays.fill(assigned[group], lane);
                });
        return assigned;
    }

    private static long busiest(List<GroupCost> groups, int[][] assigned, int lanes) {
        long[] loads = new long[lanes];
        for (int group = 0; group < assigned.length; group++) {
            GroupCost cost = groups.get(group);
            IntStream.of(assigned[group]).distinct().forEach(lane -> loads[lane] += cost.prompt());
            for (int item = 0; item < assigned[group].length; item++) {
                loads[assigned[group][item]] += cost.items()[item];
            }
        }
        return LongStream.of(loads).max().orElseThrow();
    }

    private static int[][] withoutHomes(List<GroupCost> costs, int lanes) {
        return LaneAssignment.of(
                costs, costs.stream().mapToInt(any -> LaneAssignment.ANY).toArray(), lanes);
    }

    private static List<GroupCost> ofOneItem(long... tokens) {
        return LongStream.of(tokens)
                .mapToObj(count -> new GroupCost(0, new long[] {count}))
                .toList();
    }

    @Test
    void groupsStayWhereTheyWereSampledIfMovingThemWouldSaveLittle() {
        assertThat(LaneAssignment.of(ofOneItem(5400, 5000, 5300, 5100), new int[] {1, 0, 1, 0}, 2))
                .isEqualTo(new int[][] {{1}, {0}, {1}, {0}});
    }

    @Test
    void groupsMoveIfTheLanesThatSampledThemAreUneven() {
        List<GroupCost> costs = ofOneItem(9000, 1000, 8000, 2000);

        assertThat(LaneAssignment.of(costs, new int[] {1, 0, 1, 0}, 2)).isEqualTo(withoutHomes(costs, 2));
    }
}
