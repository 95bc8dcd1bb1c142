package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.function.Function;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.TransferTime;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.model.policy.ImageTower;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.policy.PolicyKey;
import org.waggle.executor.model.storage.BaseFingerprint;

/**
 * Loads a policy inside a task from all-gathered shards, once per JVM and version. Further GPUs copy it from the first.
 *
 * @param nodes models of the nodes
 * @param run unique for each start of a driver
 * @param model the model to gather: {@code policy} or {@code reference}
 * @param version number of updates applied to the weights
 * @param revision increases whenever the weights change, even without an update
 * @param engine the compute settings
 * @param time counts how long lanes wait for the weights
 */
public record PolicyGather(
        Broadcast<NodeModels> nodes,
        String run,
        String model,
        long version,
        long revision,
        EngineRecipe engine,
        TransferTime time)
        implements Serializable {

    /** Returns a loader for the policies being trained. */
    public static PolicyGather of(RunContext context, Policies policies) {
        return new PolicyGather(
                context.nodes(),
                context.run(),
                "policy",
                policies.version(),
                policies.weights().id(),
                context.engine(),
                new TransferTime(context.spark()));
    }

    /** Returns a loader for the reference policies. */
    static PolicyGather ofReference(RunContext context, Policies policies) {
        long revision = policies.referenceVersion();
        return new PolicyGather(
                context.nodes(),
                context.run(),
                "reference",
                revision,
                revision,
                context.engine(),
                new TransferTime(context.spark()));
    }

    /** Applies {@code work} to a node's policy, loading it from the shards unless it is cached. */
    public <R> R use(int node, Iterable<WeightShard> shards, Function<OpenPolicy, R> work) {
        ModelSpec spec = nodes.value().specs().get(node);
        PolicyKey key = new PolicyKey(run, model, node, revision, spec.adapter() instanceof Lora, TaskGpus.ofLane());
        // The base comes first, so that all GPUs load theirs at once, and not after waiting for the adapter.
        return spec.adapter() instanceof Lora lora
                ? useBase(node, base -> gathered(key, shards, from -> base.adapted(spec, lora, from), work))
                : gathered(
                        key,
                        shards,
                        from -> OpenPolicy.of(spec, settings(), from).with(tower(node)),
                        work);
    }

    private <R> R gathered(
            PolicyKey key,
            Iterable<WeightShard> shards,
            Function<WeightSource, OpenPolicy> open,
            Function<OpenPolicy, R> work) {
        Runnable arrived = time.start();
        return PolicyCache.shared().use(key, source(shards), open, policy -> {
            arrived.run();
            return work.apply(policy);
        });
    }

    /** Applies {@code work} to the frozen base of a node's adapter. Nodes with the same base share one instance. */
    public <R> R useBase(int node, Function<OpenPolicy, R> work) {
        ModelSpec spec = nodes.value().specs().get(node);
        InitialWeights weights = nodes.value().bases().get(node);
        int first = nodes.value().bases().indexOf(weights);
        return PolicyCache.shared()
                .use(
                        new PolicyKey(run, "base", first, 0, false, TaskGpus.ofLane()),
                        () -> {
                            BaseFingerprint.requireUnchanged(spec, weights);
                            return OpenPolicy.frozen(spec, settings(), weights).with(tower(node));
                        },
                        work);
    }

    /** The shards hold only what is trained, so the tower is read from the model's folder. */
    private ImageTower tower(int node) {
        return new ImageTower(
                nodes.value().specs().get(node), nodes.value().bases().get(node), settings());
    }

    private static WeightSource source(Iterable<WeightShard> shards) {
        return sink -> shards.forEach(shard -> shard.giveTo(sink));
    }

    /** Returns the settings for the calling task's GPUs. */
    public ComputeSettings settings() {
        return ComputeSettings.of(engine, TaskGpus.ofLane());
    }
}
