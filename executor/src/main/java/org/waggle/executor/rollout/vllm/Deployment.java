package org.waggle.executor.rollout.vllm;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.data.Group;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;

/** The servers that were verified to hold one policy version. Rollout lanes sample from it without any weights. */
public final class Deployment implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(Deployment.class);

    private final Replica[] replicas;
    private final long version;
    private final int concurrency;

    Deployment(List<Replica> replicas, long version, int concurrency) {
        this.replicas = replicas.toArray(Replica[]::new);
        this.version = version;
        this.concurrency = concurrency;
    }

    /**
     * Samples the groups of one lane, in the order of the requests. Ends when its thread is interrupted.
     *
     * @param requests at least one
     * @throws RunException marked by {@link NoServerException} if every server fails
     */
    public List<Group> sample(RolloutWorker worker, ModelSpec spec, List<RolloutRequest> requests) {
        List<Replica> usable = new ArrayList<>(List.of(replicas));
        // Lanes with few requests would otherwise all use the first servers.
        Collections.rotate(usable, requests.get(0).group().ordinal());
        Map<Integer, Integer> bias =
                PaddingBias.of(worker.vocabulary(), spec.text().vocabulary());
        List<String> failures = new ArrayList<>();
        while (!usable.isEmpty()) {
            try (ServerGenerator generator = new ServerGenerator(usable, spec, bias, concurrency)) {
                List<Group> groups = worker.run(spec, generator, version, requests);
                usable.retainAll(generator.working());
                // A restarted server rejects an adapter's name, but serves its initial full weights without an error.
                if (spec.adapter() instanceof Lora) {
                    return groups;
                }
                usable.removeIf(replica -> generator.used().contains(replica) && !isCurrent(replica, spec, failures));
                if (usable.containsAll(generator.used())) {
                    return groups;
                }
            }
        }
        throw NoServerException.of(failures);
    }

    private static boolean isCurrent(Replica replica, ModelSpec spec, List<String> failures) {
        try {
            replica.verified(spec);
            return true;
        } catch (RunException e) {
            LOG.warn("{}; its completions are discarded", e.getMessage());
            failures.add(String.valueOf(e.getMessage()));
            return false;
        }
    }
}
