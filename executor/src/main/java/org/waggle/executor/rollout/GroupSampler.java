package org.waggle.executor.rollout;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;

/** Fills groups with completions: single turns, or episodes in an environment. */
public interface GroupSampler extends Serializable {
    /** Returns the sampling settings. */
    SamplingSettings settings();

    /** Returns an upper bound on the prompt length for these requests, in tokens. */
    int longestPrompt(ModelSpec model, List<Sampler.Request> requests);

    /** Returns an upper bound on the number of sequences that this sampler keeps open at once. */
    default int maxSequences(List<Sampler.Request> requests) {
        return requests.stream().mapToInt(Sampler.Request::samples).sum();
    }

    /** Returns what a session must hold for these requests. */
    default SlotPlanner.Demand demand(ModelSpec model, List<Sampler.Request> requests) {
        int longest = longestPrompt(model, requests);
        return new SlotPlanner.Demand(
                maxSequences(requests), longest, longest + settings().maxTokens());
    }

    /**
     * Returns the groups with their completions.
     *
     * @param groups one for each of the rollout's requests, still empty
     */
    List<Group> sample(ModelSpec model, CollectedRollout rollout, List<Group> groups);
}
