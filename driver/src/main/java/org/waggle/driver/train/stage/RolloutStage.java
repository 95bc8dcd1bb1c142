package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.util.LongAccumulator;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.GroupCodec;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.LanePins;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.Placement;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.GroupAssignment;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.rollout.vllm.Deployment;
import scala.Tuple2;

/**
 * Generates rollouts. Each rollout lane gathers its node's policy and samples its groups, which are then shuffled to
 * the scoring tasks.
 */
public final class RolloutStage {
    /** An annotator that leaves the sampled groups unchanged. */
    public static final Notes NO_NOTES = (policy, groups) -> groups;

    private final RunContext context;
    private final Optional<PhaseRecipe> phase;

    /** Annotates groups while the policy that sampled them is open. */
    @FunctionalInterface
    public interface Notes extends Serializable {
        /** Annotates a non-empty list of groups from one node, and returns the result. */
        List<Group> of(OpenPolicy policy, List<Group> groups);
    }

    /** Creates a stage that keeps no activations. */
    public RolloutStage(RunContext context) {
        this.context = context;
        this.phase = Optional.empty();
    }

    /** Creates a stage whose policies keep the activations that the phase trains with, if there are any. */
    public RolloutStage(RunContext context, PhaseRecipe phase) {
        this.context = context;
        this.phase = Optional.of(phase);
    }

    /**
     * Samples groups lazily. The caller must persist what it derives from the result, or sampling runs twice.
     *
     * @param workers each node's rollout worker, [nodes]
     * @param requests the requests of all nodes, which are spread over each node's rollout lanes
     * @param notes annotates the groups of a lane
     * @return groups as Arrow batches, spread evenly over one partition per gradient lane and GPU, or per group if
     *     there are fewer groups
     */
    public JavaRDD<ArrowBatch> run(
            List<RolloutWorker> workers, List<RolloutRequest> requests, Policies policies, Notes notes) {
        List<RolloutWorker> ofNodes = List.copyOf(workers);
        PolicyGather gather = PolicyGather.of(context, policies);
        ActivationReuse kept = phase.map(own -> context.reuse().get(own.name())).orElse(null);
        Notes inLane = isApart(notes) ? NO_NOTES : notes;
        Sampled sampled = sampled(
                requests,
                List.of(policies.weights()),
                (node, wanted, weights) -> gather.use(node, weights.get(0), policy -> {
                    Optional.ofNullable(kept).ifPresent(policy.policy()::keepActivations);
                    return inLane.of(policy, ofNodes.get(node).run(policy, gather.version(), wanted));
                }),
                UnaryOperator.identity());
        return isApart(notes) ? notedApart(sampled, requests, policies, notes) : sampled.to(scoring(requests));
    }

    /** Notes may open further models, for which a GPU with a whole copy of a divided policy has no room. */
    private boolean isApart(Notes notes) {
        return context.engine().gpusPerLane() > 1 && !NO_NOTES.equals(notes);
    }

    /** Like {@link #run}, but samples from inference servers. The lanes load no policy and reserve no GPU. */
    public JavaRDD<ArrowBatch> served(RolloutWorker worker, List<RolloutRequest> requests, Deployment servers) {
        return withoutPolicy(worker, requests, servers).to(scoring(requests));
    }

    private Sampled withoutPolicy(RolloutWorker worker, List<RolloutRequest> requests, Deployment servers) {
        // Unlike scoring, these lanes need no GPU even if a reward loads a model.
        Placement clients =
                Placement.on(context.spark().getConf(), context.engine().placement());
        return sampled(requests, List.of(), fromServers(worker, servers), clients::scoring);
    }

    /**
     * Like {@link #run}, but samples from inference servers. A lane loads the policy only if it must annotate the
     * groups.
     */
    public JavaRDD<ArrowBatch> served(
            RolloutWorker worker, List<RolloutRequest> requests, Deployment servers, Policies policies, Notes notes) {
        if (NO_NOTES.equals(notes)) {
            return served(worker, requests, servers);
        }
        if (isApart(notes)) {
            return notedApart(withoutPolicy(worker, requests, servers), requests, policies, notes);
        }
        Sampling sampling = fromServers(worker, servers);
        PolicyGather gather = PolicyGather.of(context, policies);
        Sampling noted = (node, wanted, weights) -> {
            List<Group> groups = sampling.of(node, wanted, weights);
            return gather.use(node, weights.get(0), policy -> notes.of(policy, groups));
        };
        return sampled(requests, List.of(policies.weights()), noted, UnaryOperator.identity())
                .to(scoring(requests));
    }

    /** Annotates the groups in a stage of gradient lanes, on their way to the scoring tasks. */
    private JavaRDD<ArrowBatch> notedApart(
            Sampled sampled, List<RolloutRequest> requests, Policies policies, Notes notes) {
        PolicyGather gather = PolicyGather.of(context, policies);
        GroupAssignment scoring = scoring(requests);
        JavaRDD<Tuple2<Integer, ArrowBatch>> noted = GatherRdd.of(
                sampled.to(toLanes(requests, context.engine().lanes())),
                0,
                List.of(policies.weights()),
                context.lanes(),
                (node, lane, work, weights) -> {
                    List<Group> groups = Batches.rows(work, GroupCodec::decode);
                    groups.sort(Comparator.comparing(Group::id));
                    return byTask(
                            groups.isEmpty()
                                    ? groups
                                    : gather.use(node, weights.get(0), policy -> notes.of(policy, groups)),
                            scoring);
                });
        return Transfers.byPartition(context.inLanes(noted), scoring.tasks());
    }

    private Sampling fromServers(RolloutWorker worker, Deployment servers) {
        Broadcast<NodeModels> nodes = context.nodes();
        return (node, wanted, weights) ->
                servers.sample(worker, nodes.value().specs().get(node), wanted);
    }

    /** Samples the groups of one lane. */
    @FunctionalInterface
    private interface Sampling extends Serializable {
        List<Group> of(int node, List<RolloutRequest> requests, List<Iterable<WeightShard>> weights);
    }

    /** A stage that samples groups, and has yet to be told where they go. */
    @FunctionalInterface
    private interface Sampled {
        JavaRDD<ArrowBatch> to(GroupAssignment next);
    }

    private Sampled sampled(
            List<RolloutRequest> requests,
            List<JavaRDD<WeightShard>> weights,
            Sampling sampling,
            UnaryOperator<JavaRDD<Tuple2<Integer, ArrowBatch>>> placed) {
        return next -> {
            JavaRDD<List<RolloutRequest>> work = Transfers.parallelize(context.spark(), byLane(requests));
            LaneWork lane = new LaneWork(
                    sampling,
                    next,
                    context.spark().sc().longAccumulator("completions"),
                    context.spark().sc().longAccumulator("tokens"));
            GatherRdd.Lanes lanes =
                    context.rolloutLanes().pinned(phase.map(context::pins).orElse(LanePins.NONE));
            return Transfers.byPartition(placed.apply(GatherRdd.of(work, 0, weights, lanes, lane)), next.tasks());
        };
    }

    private List<List<RolloutRequest>> byLane(List<RolloutRequest> requests) {
        GroupAssignment assignment = toLanes(requests, context.engine().rolloutLanes());
        List<List<RolloutRequest>> lanes = new ArrayList<>();
        IntStream.range(0, assignment.tasks()).forEach(lane -> lanes.add(new ArrayList<>()));
        requests.forEach(request -> lanes.get(assignment.task(request.group())).add(request));
        return lanes;
    }

    /** Spreads each node's groups over its own lanes, which are counted over all nodes. */
    private GroupAssignment toLanes(List<RolloutRequest> requests, int perNode) {
        SortedMap<GroupId, Integer> lanes = new TreeMap<>();
        lanes(requests, perNode).forEach((group, lane) -> lanes.put(group, group.node() * perNode + lane));
        return new GroupAssignment(context.specs().size() * perNode, lanes);
    }

    private GroupAssignment scoring(List<RolloutRequest> requests) {
        return assigned(requests, context.lanes().count() * context.engine().gpusPerLane());
    }

    private static Iterator<Tuple2<Integer, ArrowBatch>> byTask(List<Group> groups, GroupAssignment next) {
        return Batches.byBucket(groups, group -> next.task(group.id()), Batches::attachedBytes, GroupCodec::encode);
    }

    /** Returns the lane within its node that each group would be sampled in, if each node had so many. */
    public static Map<GroupId, Integer> lanes(List<RolloutRequest> requests, int perNode) {
        Map<GroupId, Integer> lanes = new TreeMap<>();
        requests.stream()
                .collect(Collectors.groupingBy(request -> request.group().node()))
                .values()
                .forEach(own -> lanes.putAll(assigned(own, perNode).taskByGroup()));
        return lanes;
    }

    private static GroupAssignment assigned(List<RolloutRequest> requests, int maxTasks) {
        return GroupAssignment.of(requests, RolloutRequest::group, RolloutRequest::samples, maxTasks);
    }

    /** One lane's sampling. The accumulators are only for Spark's UI, since a retried task counts twice. */
    private record LaneWork(
            Sampling sampling, GroupAssignment next, LongAccumulator completions, LongAccumulator tokens)
            implements GatherRdd.LaneFunction<List<RolloutRequest>, Tuple2<Integer, ArrowBatch>> {
        @Override
        public Iterator<Tuple2<Integer, ArrowBatch>> apply(
                int node, int lane, Iterator<List<RolloutRequest>> work, List<Iterable<WeightShard>> weights) {
            List<RolloutRequest> requests = work.next();
            if (requests.isEmpty()) {
                return List.<Tuple2<Integer, ArrowBatch>>of().iterator();
            }
            List<Group> groups = sampling.of(node, requests, weights);
            groups.stream().flatMap(group -> group.completions().stream()).forEach(completion -> {
                completions.add(1L);
                tokens.add((long) completion.length());
            });
            return byTask(groups, next);
        }
    }
}
