package org.waggle.driver.train.rollout;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.Allocator.Allotment;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.Draw;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepComponent;
import org.waggle.common.spi.StepContext;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Step;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.advantage.NormalizeThenSum;
import org.waggle.executor.rollout.RolloutRequest;

/**
 * Runs a phase's allocator, selector and advantage estimator on group summaries. Each is called separately per node,
 * with only that node's groups, so policies do not compete for samples or batch space, or share baselines.
 *
 * @param shares how many groups each node samples itself and requests from others, [nodes]
 * @param seed the run's seed
 * @param states the components' state after the previous step
 * @param timeoutSeconds the timeout for one component call
 */
public record NodeDecisions(
        Step step,
        RolloutPhase phase,
        List<NodeRecipe> nodes,
        List<Draw.Shares> shares,
        Seed seed,
        ComponentStates states,
        int timeoutSeconds) {
    /** The extension points that are called for each node in each step. */
    private enum Axis {
        ALLOCATOR("allocate"),
        SELECTOR("select"),
        ADVANTAGE("advantage");

        private final String draws;

        Axis(String draws) {
            this.draws = draws;
        }

        /** Returns the extension point's recipe key. */
        String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Returns all nodes' requests for the next sampling round, or none when sampling is done. A node's allocator is not
     * called again after an empty round.
     *
     * @param rounds the groups sampled so far by all nodes, one list per round
     */
    List<RolloutRequest> next(List<List<GroupSummary>> rounds) {
        List<RolloutRequest> requests = new ArrayList<>();
        for (int node = 0; node < nodes.size(); node++) {
            int own = node;
            List<List<GroupSummary>> drawn =
                    rounds.stream().map(round -> of(own, round)).toList();
            if (drawn.stream().noneMatch(List::isEmpty)) {
                allotments(node, drawn).forEach(allotment -> requests.add(request(own, allotment, drawn)));
            }
        }
        return requests;
    }

    /** Returns whether a node receives groups from other nodes. */
    public boolean receives(int node) {
        return nodes.get(node).trains(phase) && shares.get(node).external() > 0;
    }

    /** Returns the seed for the order in which a node considers other nodes' groups. */
    public Seed exchangeSeed(int node) {
        return seed.at("exchange").at(step.number()).at(node);
    }

    private List<Allotment> allotments(int node, List<List<GroupSummary>> drawn) {
        Guarded<Allocator> allocator = guarded(Axis.ALLOCATOR, phase.allocator());
        StepContext context = context(Axis.ALLOCATOR, node);
        StepContext round = context.with(context.seed().at(drawn.size()));
        int problems = shares.get(node).local();
        return allocator.call(
                about(node),
                it -> DecisionCheck.allotments(allocator, problems, it.next(problems, drawn, round), about(node)));
    }

    /** Selects the completions to train on for every node that is not frozen. */
    List<Pick> picks(List<GroupSummary> batch) {
        return IntStream.range(0, nodes.size())
                .filter(node -> nodes.get(node).trains(phase))
                .boxed()
                .flatMap(node -> picks(node, comparable(of(node, batch))).stream())
                .toList();
    }

    /** Removes the groups that have too few completions for the advantage estimator because some were dropped. */
    private List<GroupSummary> comparable(List<GroupSummary> batch) {
        return batch.stream()
                .filter(group -> group.dropped() == 0
                        || group.samples().size() >= phase.advantage().smallestGroup())
                .toList();
    }

    private List<Pick> picks(int node, List<GroupSummary> batch) {
        Guarded<Selector> selector = guarded(Axis.SELECTOR, phase.selector());
        List<Pick> picks = selector.call(
                about(node),
                it -> DecisionCheck.picks(
                        selector, batch, it.select(batch, context(Axis.SELECTOR, node)), about(node)));
        return phase.objective().comparesTypical() ? withTypical(picks, batch) : picks;
    }

    /**
     * Appends the group's first completion to each selected item, as a typical sample of the policy. Any completion of
     * the group would do, since all come from the same distribution.
     */
    private static List<Pick> withTypical(List<Pick> picks, List<GroupSummary> batch) {
        Map<GroupId, Integer> first = batch.stream()
                .filter(group -> !group.samples().isEmpty())
                .collect(Collectors.toMap(
                        GroupSummary::id, group -> group.samples().get(0).sample()));
        return picks.stream()
                .map(pick -> new Pick(
                        pick.group(),
                        IntStream.concat(
                                        IntStream.of(pick.samples()),
                                        IntStream.of(Objects.requireNonNull(first.get(pick.group()))))
                                .toArray(),
                        pick.weight(),
                        pick.label()))
                .toList();
    }

    /**
     * Returns each node's advantage estimator fitted to its batch, [nodes]. There is no timeout, because fitting may
     * run Spark jobs.
     *
     * @param batches returns a node's sampled batch
     */
    List<Guarded<AdvantageEstimator>> estimators(IntFunction<Batch> batches) {
        Guarded<AdvantageEstimator> estimator = guarded(Axis.ADVANTAGE, phase.advantage())
                .with(NormalizeThenSum.weighted(
                        phase.advantage(),
                        phase.composer(),
                        nodes.get(0).rewards().keySet()));
        return IntStream.range(0, nodes.size())
                .mapToObj(node -> estimator.with(estimator.callWithoutTimeout(
                        about(node), it -> it.fittedTo(batches.apply(node), context(Axis.ADVANTAGE, node)))))
                .toList();
    }

    private <C extends StepComponent> Guarded<C> guarded(Axis axis, C component) {
        return Guarded.of(axis.key(), component, phase.name(), timeoutSeconds);
    }

    private String about(int node) {
        return "step %d, node %d".formatted(step.number(), node);
    }

    private RolloutRequest request(int node, Allotment allotment, List<List<GroupSummary>> drawn) {
        GroupId id = new GroupId(step.number(), node, allotment.problem());
        int first = drawn.stream()
                .flatMap(List::stream)
                .filter(group -> group.id().equals(id))
                .mapToInt(GroupSummary::drawn)
                .sum();
        return new RolloutRequest(
                id, step.firstProblem() + allotment.problem(), first, allotment.samples(), drawn.size());
    }

    /** Returns the groups in a batch that belong to a node. */
    public static List<GroupSummary> of(int node, List<GroupSummary> batch) {
        return batch.stream().filter(summary -> summary.id().node() == node).toList();
    }

    private StepContext context(Axis axis, int node) {
        return new StepContext(
                        step.inPhase(),
                        phase.steps(),
                        seed.at(axis.draws).at(step.number()).at(node))
                .with(states.of(axis.key(), node));
    }

    /**
     * Returns the components' state for the next step.
     *
     * @param batch all nodes' groups before selection
     */
    ComponentStates statesAfter(List<GroupSummary> batch) {
        SortedMap<String, SortedMap<String, Double>> kept = new TreeMap<>();
        for (int node = 0; node < nodes.size(); node++) {
            List<GroupSummary> own = of(node, batch);
            for (Axis axis : Axis.values()) {
                SortedMap<String, Double> state = stateAfter(axis, node, own);
                if (!state.isEmpty()) {
                    kept.put(ComponentStates.key(axis.key(), node), state);
                }
            }
        }
        return new ComponentStates(kept);
    }

    private SortedMap<String, Double> stateAfter(Axis axis, int node, List<GroupSummary> batch) {
        StepComponent component = switch (axis) {
            case ALLOCATOR -> phase.allocator();
            case SELECTOR -> phase.selector();
            case ADVANTAGE -> phase.advantage();
        };
        Guarded<StepComponent> guarded = guarded(axis, component);
        return guarded.call(
                about(node),
                it -> DecisionCheck.state(guarded, it.stateAfter(batch, context(axis, node)), about(node)));
    }
}
