package org.waggle.driver.train.plan;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.driver.train.plan.LaneAssignment.GroupCost;
import org.waggle.executor.model.policy.Modality.TokenCost;

/**
 * Assigns each selected item to updates and lanes, and holds the totals that normalize each update's loss. The driver
 * builds it from summaries, so it is known before the gradient pass and can be stored with the rollouts.
 *
 * @param nodes number of nodes
 * @param places the assignments of each group's items
 * @param totals one entry per update and node, at index {@code update · nodes + node}
 * @param splitsGroups whether a group's items may be in different updates of a pass
 */
public record TrainingPlan(
        int nodes, Map<GroupId, List<Assignment>> places, List<BatchTotals> totals, boolean splitsGroups)
        implements Serializable {
    /** Creates a plan that splits no group. */
    public TrainingPlan(int nodes, Map<GroupId, List<Assignment>> places, List<BatchTotals> totals) {
        this(nodes, places, totals, false);
    }

    /**
     * An item's assignment to an update and a lane.
     *
     * @param pick the item
     * @param update update within the step, from 0
     * @param epoch pass over the selected items, from 0
     * @param miniBatch update within the pass, from 0
     * @param lane lane within its node
     */
    public record Assignment(Pick pick, int update, int epoch, int miniBatch, int lane) implements Serializable {}

    /**
     * The settings for splitting a batch into updates and lanes.
     *
     * @param epochs passes over the batch
     * @param miniBatches updates per pass
     * @param splitsGroups whether mini-batches are drawn from single items instead of whole groups
     * @param costs what tokens cost each node's model, [nodes]
     * @param lanes lanes per node
     * @param maxTokens maximum completion length
     * @param homeLanes the lanes that groups stay in, unless that leaves the lanes uneven
     */
    public record BatchLayout(
            int epochs,
            int miniBatches,
            boolean splitsGroups,
            List<TokenCost> costs,
            int lanes,
            int maxTokens,
            Map<GroupId, Integer> homeLanes) {
        int nodes() {
            return costs.size();
        }

        int updates() {
            return epochs * miniBatches;
        }
    }

    /**
     * Assigns picks to updates and lanes. Each epoch shuffles whole groups, or single items if the layout splits
     * groups, and divides them evenly into mini-batches. Within an update and node, a group's items share a lane unless
     * that would leave the lanes uneven.
     *
     * @param seed the step's shuffle seed
     */
    public static TrainingPlan of(List<Pick> picks, List<GroupSummary> batch, BatchLayout layout, Seed seed) {
        Map<GroupId, List<Pick>> groups = new TreeMap<>();
        picks.forEach(pick ->
                groups.computeIfAbsent(pick.group(), key -> new ArrayList<>()).add(pick));
        Map<GroupId, GroupSummary> summaries = new TreeMap<>();
        batch.forEach(summary -> summaries.put(summary.id(), summary));
        Assigner dealer = new Assigner(groups, summaries, layout);
        for (int epoch = 0; epoch < layout.epochs(); epoch++) {
            dealer.deal(epoch, seed.at(epoch));
        }
        TrainingPlan plan = new TrainingPlan(layout.nodes(), dealer.places, dealer.totals(), layout.splitsGroups());
        return plan.splitsGroups
                ? plan.withTokens(
                        plan.totals.stream().mapToLong(BatchTotals::tokens).toArray())
                : plan;
    }

    /**
     * Returns a copy with new counts of the tokens in the loss. A node has no work in an update where its count is 0.
     *
     * @param tokens one count per update and node
     */
    public TrainingPlan withTokens(long[] tokens) {
        List<BatchTotals> counted = IntStream.range(0, tokens.length)
                .mapToObj(i -> tokens[i] == 0
                        ? new BatchTotals(0, 0, 0, totals.get(i).maxTokens())
                        : new BatchTotals(
                                totals.get(i).items(),
                                totals.get(i).sequences(),
                                tokens[i],
                                totals.get(i).maxTokens(),
                                splitsGroups ? meanTokens(tokens, i % nodes) : tokens[i]))
                .toList();
        return new TrainingPlan(nodes, places, counted, splitsGroups);
    }

    /** Returns the mean count of a node's updates that were given items, even if all their tokens are masked. */
    private double meanTokens(long[] tokens, int node) {
        return IntStream.range(0, updates())
                .map(update -> update * nodes + node)
                .filter(i -> totals.get(i).items() > 0)
                .mapToLong(i -> tokens[i])
                .average()
                .orElseThrow();
    }

    /** Returns a copy without the updates that follow the first {@code count}. */
    public TrainingPlan first(int count) {
        Map<GroupId, List<Assignment>> kept = new TreeMap<>(places);
        kept.replaceAll((group, all) ->
                all.stream().filter(place -> place.update() < count).toList());
        return new TrainingPlan(nodes, kept, List.copyOf(totals.subList(0, count * nodes)), splitsGroups);
    }

    /** Number of updates. */
    public int updates() {
        return totals.size() / nodes;
    }

    /** Returns each node's item, sequence and token totals for an update, [nodes]. */
    public List<BatchTotals> totals(int update) {
        return totals.subList(update * nodes, (update + 1) * nodes);
    }

    /** True if an update has something to train on. */
    public boolean hasWork(int update) {
        return totals(update).stream().anyMatch(total -> total.items() > 0);
    }

    /** Returns an update's one-based position among the non-empty updates. Empty ones are skipped. */
    public int ordinal(int update) {
        return (int) IntStream.rangeClosed(0, update).filter(this::hasWork).count();
    }

    /** Returns the zero-based indices of the step's updates that train on a completion. */
    public List<Integer> updatesOf(GroupId group, int sample) {
        return places.getOrDefault(group, List.of()).stream()
                .filter(place -> IntStream.of(place.pick().samples()).anyMatch(s -> s == sample))
                .map(Assignment::update)
                .toList();
    }

    /** Items of one group that go into the same mini-batch: all of them, or the one at {@code index}. */
    private record Unit(GroupId group, int index, List<Pick> picks) {
        static final Comparator<Unit> ORDER = Comparator.comparing(Unit::group).thenComparingInt(Unit::index);
    }

    private static final class Assigner {
        private final Map<GroupId, List<Pick>> groups;
        private final Map<GroupId, GroupSummary> summaries;
        private final BatchLayout layout;
        private final Map<GroupId, List<Assignment>> places = new TreeMap<>();
        private final long[][] sums;

        Assigner(Map<GroupId, List<Pick>> groups, Map<GroupId, GroupSummary> summaries, BatchLayout layout) {
            this.groups = groups;
            this.summaries = summaries;
            this.layout = layout;
            this.sums = new long[layout.updates() * layout.nodes()][3];
        }

        void deal(int epoch, Seed seed) {
            for (int node = 0; node < layout.nodes(); node++) {
                List<Unit> shuffled = shuffled(node, seed.at(node));
                for (int mini = 0; mini < layout.miniBatches(); mini++) {
                    int from = shuffled.size() * mini / layout.miniBatches();
                    int to = shuffled.size() * (mini + 1) / layout.miniBatches();
                    lanes(epoch, mini, byGroup(shuffled.subList(from, to)));
                }
            }
        }

        private List<Unit> shuffled(int node, Seed seed) {
            return groups.entrySet().stream()
                    .filter(group -> group.getKey().node() == node)
                    .flatMap(group -> units(group.getKey(), group.getValue()))
                    .sorted(Comparator.comparingLong((Unit unit) -> key(unit, seed))
                            .thenComparing(Unit.ORDER))
                    .toList();
        }

        private Stream<Unit> units(GroupId id, List<Pick> picks) {
            return layout.splitsGroups()
                    ? IntStream.range(0, picks.size()).mapToObj(i -> new Unit(id, i, List.of(picks.get(i))))
                    : Stream.of(new Unit(id, 0, picks));
        }

        private long key(Unit unit, Seed seed) {
            Seed group = seed.at(unit.group().ordinal());
            return (layout.splitsGroups() ? group.at(unit.index()) : group).bits();
        }

        /** Returns the items of each group in a mini-batch, both in their original order. */
        private static List<List<Pick>> byGroup(List<Unit> units) {
            Map<GroupId, List<Pick>> members = new TreeMap<>();
            for (Unit unit : units.stream().sorted(Unit.ORDER).toList()) {
                members.computeIfAbsent(unit.group(), key -> new ArrayList<>()).addAll(unit.picks());
            }
            return List.copyOf(members.values());
        }

        private void lanes(int epoch, int mini, List<List<Pick>> members) {
            int[] homes = members.stream()
                    .mapToInt(picks ->
                            layout.homeLanes().getOrDefault(picks.get(0).group(), LaneAssignment.ANY))
                    .toArray();
            int[][] lanes = LaneAssignment.of(members.stream().map(this::cost).toList(), homes, layout.lanes());
            for (int group = 0; group < lanes.length; group++) {
                assign(members.get(group), epoch, mini, lanes[group]);
            }
        }

        private void assign(List<Pick> picks, int epoch, int mini, int[] lanes) {
            int update = epoch * layout.miniBatches() + mini;
            for (int item = 0; item < lanes.length; item++) {
                Pick pick = picks.get(item);
                GroupId id = pick.group();
                places.computeIfAbsent(id, key -> new ArrayList<>())
                        .add(new Assignment(pick, update, epoch, mini, lanes[item]));
                long[] sum = sums[update * layout.nodes() + id.node()];
                sum[0]++;
                sum[1] += pick.samples().length;
                sum[2] += sum(pick, SampleSummary::trainedTokens);
            }
        }

        /** Returns the cost of some items of one group in tokens, including masked tokens, which are computed too. */
        private GroupCost cost(List<Pick> picks) {
            GroupId id = picks.get(0).group();
            TokenCost cost = layout.costs().get(id.node());
            return new GroupCost(
                    (long) cost.perPromptToken() * summary(id).promptTokens(),
                    picks.stream()
                            .mapToLong(pick -> cost.perCompletionToken() * sum(pick, SampleSummary::tokens))
                            .toArray());
        }

        private long sum(Pick pick, ToLongFunction<SampleSummary> number) {
            return IntStream.of(pick.samples())
                    .mapToObj(summary(pick.group())::sample)
                    .mapToLong(number)
                    .sum();
        }

        private GroupSummary summary(GroupId id) {
            GroupSummary summary = summaries.get(id);
            if (summary == null) {
                throw RunException.input("Invalid pick: group %s (must be in the batch)", id);
            }
            return summary;
        }

        List<BatchTotals> totals() {
            return Stream.of(sums)
                    .map(sum -> new BatchTotals(sum[0], sum[1], sum[2], layout.maxTokens()))
                    .toList();
        }
    }
}
