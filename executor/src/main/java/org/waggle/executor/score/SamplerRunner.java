package org.waggle.executor.score;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.GroupSampling;
import org.waggle.executor.rollout.SingleTurns;

/**
 * Runs a user-specified sampler outside a training run.
 *
 * @param scorer holds the rewards that the user specified for the sampler; null if there are none
 */
public record SamplerRunner(Sampler sampler, @Nullable ScoreWorker scorer) implements Serializable {

    /** Returns the worker that computes the sampler's rewards; empty if there are no rewards. */
    public Optional<ScoreWorker> rewards() {
        return Optional.ofNullable(scorer);
    }

    /** Returns the rewards by name. */
    public Map<String, Reward> channels() {
        return rewards()
                .<Map<String, Reward>>map(worker -> worker.channels().rewards())
                .orElse(Map.of());
    }

    /** Returns a copy whose rewards are {@link ScoreWorker#withCode}. */
    public SamplerRunner withCode() {
        return new SamplerRunner(sampler, rewards().map(ScoreWorker::withCode).orElse(null));
    }

    /** A runner's sampler and rewards. The field names match the keys that the user sets. */
    public record Parts(Sampler sampler, Map<String, Reward> rewards) {}

    /** Returns the sampler and the rewards. */
    public Parts parts() {
        return new Parts(sampler, channels());
    }

    /** Returns a copy with the sampler and rewards replaced. The new rewards must have the same names as the old. */
    public SamplerRunner with(Parts parts) {
        return new SamplerRunner(
                parts.sampler(),
                rewards().map(worker -> worker.with(parts.rewards())).orElse(null));
    }

    /** Returns the group sampling setup with the planner's slots, or more if the sampler needs more. */
    public GroupSampling sampling(SlotPlanner slots) {
        return new GroupSampling(
                new SingleTurns(new Guarded<>("sampler", sampler, Integer.MAX_VALUE)),
                slots.atLeast(sampler.slotsNeeded()),
                rewards().flatMap(worker -> worker.guiding(sampler)));
    }

    /**
     * Samples a group for each request. All groups share one id, so that no reward's seed depends on a request's index.
     */
    public List<Group> run(OpenPolicy policy, List<Sampler.Request> requests, SlotPlanner slots) {
        List<GroupId> ids = Collections.nCopies(requests.size(), new GroupId(1, 0, 0));
        return requests.isEmpty() ? List.of() : sampling(slots).run(policy, 0, ids, requests);
    }

    /** As {@link #run(OpenPolicy, List, SlotPlanner)}, with each request's own variant of the sampler. */
    public List<Group> run(
            OpenPolicy policy,
            List<Sampler.Request> requests,
            Function<Sampler.Request, Sampler> fitted,
            SlotPlanner slots) {
        Map<Sampler, List<Integer>> indices = new LinkedHashMap<>();
        for (int i = 0; i < requests.size(); i++) {
            indices.computeIfAbsent(fitted.apply(requests.get(i)), any -> new ArrayList<>())
                    .add(i);
        }
        Map<Integer, Group> groups = new TreeMap<>();
        indices.forEach((variant, own) -> {
            List<Group> sampled = new SamplerRunner(variant, scorer)
                    .run(policy, own.stream().map(requests::get).toList(), slots);
            for (int i = 0; i < own.size(); i++) {
                groups.put(own.get(i), sampled.get(i));
            }
        });
        return List.copyOf(groups.values());
    }
}
