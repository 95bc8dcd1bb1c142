package org.waggle.driver.stage;

import java.io.Serializable;
import java.util.function.Function;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.state.NodeModels;
import org.waggle.driver.state.Policies;
import org.waggle.driver.state.WeightShard;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.model.FrozenWeights;
import org.waggle.executor.policy.InitialWeights;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.policy.PolicyCache;
import org.waggle.executor.policy.PolicyKey;

/**
 * Opens a policy inside a task from the shards that the all-gather offers, once for each JVM and version.
 *
 * @param nodes models of the nodes
 * @param run unique for each start of a driver
 * @param model what is gathered: {@code policy} or {@code reference}
 * @param version updates that the weights have seen
 * @param revision rises whenever the weights change, also without an update
 * @param engine how the policy computes
 */
public record PolicyGather(
        Broadcast<NodeModels> nodes, String run, String model, long version, long revision, EngineRecipe engine)
        implements Serializable {

    /** Gathers the policies. */
    public static PolicyGather of(RunContext context, Policies policies) {
        return new PolicyGather(
                context.nodes(),
                context.run(),
                "policy",
                policies.version(),
                policies.weights().id(),
                context.engine());
    }

    /** Gathers their reference policies. */
    static PolicyGather ofReference(RunContext context, Policies policies) {
        long revision = policies.referenceVersion();
        return new PolicyGather(context.nodes(), context.run(), "reference", revision, revision, context.engine());
    }

    /** Works with the policy of a node. */
    public <R> R use(int node, Iterable<WeightShard> shards, Function<OpenPolicy, R> work) {
        return PolicyCache.shared()
                .use(
                        new PolicyKey(run, model, node, revision, isAdapted(node)),
                        () -> open(node, source(shards)),
                        work);
    }

    private boolean isAdapted(int node) {
        return nodes.value().specs().get(node).adapter() instanceof Lora;
    }

    /** Works with what the adapter of a node is added to, and those of all nodes with the same base. */
    <R> R useBase(int node, Function<OpenPolicy, R> work) {
        ModelSpec spec = nodes.value().specs().get(node);
        InitialWeights weights = nodes.value().bases().get(node);
        int first = nodes.value().bases().indexOf(weights);
        return PolicyCache.shared()
                .use(
                        new PolicyKey(run, "base", first, 0, false),
                        () -> OpenPolicy.frozen(spec, settings(), new FrozenWeights(weights)),
                        work);
    }

    private OpenPolicy open(int node, WeightSource source) {
        ModelSpec spec = nodes.value().specs().get(node);
        return spec.adapter() instanceof Lora lora
                ? useBase(node, base -> base.adapted(spec, lora, source))
                : OpenPolicy.of(spec, settings(), source);
    }

    private static WeightSource source(Iterable<WeightShard> shards) {
        return sink -> shards.forEach(shard -> shard.giveTo(sink));
    }

    private ComputeSettings settings() {
        return ComputeSettings.of(engine, TaskGpus.ofTask());
    }
}
