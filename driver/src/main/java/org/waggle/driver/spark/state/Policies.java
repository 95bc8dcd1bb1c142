package org.waggle.driver.spark.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.api.java.JavaRDD;

/**
 * The training state of all policies at one version, as immutable RDDs. Partition {@code node · shards + shard} is one
 * shard of one node. A node is one policy of a swarm, and ordinary training has a single node.
 *
 * @param version number of updates since the run began
 * @param momentUpdates number of updates to the optimizer moments since the phase began
 * @param weights the weights in compute precision, which the rollout and gradient stages gather
 * @param optimizer float32 master weights and moments
 * @param reference weights of the reference policy, if the phase has one
 */
public record Policies(
        long version,
        long momentUpdates,
        JavaRDD<WeightShard> weights,
        JavaRDD<StateShard> optimizer,
        Optional<JavaRDD<WeightShard>> reference) {

    /** Returns these policies with the reference policy replaced. */
    public Policies withReference(Optional<JavaRDD<WeightShard>> other) {
        return new Policies(version, momentUpdates, weights, optimizer, other);
    }

    /** Returns an id of the reference policy that is unique within the session, or 0 if there is none. */
    public long referenceVersion() {
        return reference.map(weights -> (long) weights.id()).orElse(0L);
    }

    /** Returns the weights that the gradient stage gathers: the policy's, then the reference's if there is one. */
    public List<JavaRDD<WeightShard>> withReferenceWeights() {
        List<JavaRDD<WeightShard>> models = new ArrayList<>(List.of(weights));
        reference.ifPresent(models::add);
        return models;
    }
}
