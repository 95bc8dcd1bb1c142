package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Records the critic's value estimates in completions, while the policy that sampled them is still loaded.
 *
 * @param microBatchTokens maximum tokens per forward pass
 */
public record CriticValues(int microBatchTokens) implements Serializable {
    /** Returns the groups with the values added to their completions' traces. */
    public List<Group> noted(OpenPolicy policy, List<Group> groups) {
        float[][][] values = new SequenceValues(microBatchTokens).of(policy, SampledSequences.of(groups));
        return SampledSequences.noted(
                groups,
                (index, completion) -> completion.with(completion.trace().with(values[index][0])));
    }

    /** Returns the critic's recorded value estimate before each token, [completions][tokens]. */
    public static float[][] of(ScoredGroup group) {
        return group.group().completions().stream()
                .map(completion -> Arrays.copyOf(completion.trace().values(), completion.length()))
                .toArray(float[][]::new);
    }

    /**
     * Returns the value head's own output, excluding the contribution of any frozen initial critic,
     * [completions][tokens].
     */
    public static float[][] ofHead(ScoredGroup group) {
        return group.group().completions().stream()
                .map(completion ->
                        InitialValues.subtractedFrom(completion.trace().values(), completion))
                .toArray(float[][]::new);
    }

    /** Returns the group with {@code bias} added to all of the critic's value estimates. */
    public static ScoredGroup shifted(ScoredGroup group, float bias) {
        List<Completion> completions = new ArrayList<>();
        for (Completion completion : group.group().completions()) {
            float[] values = completion.trace().values().clone();
            for (int token = 0; token < values.length; token++) {
                values[token] += bias;
            }
            completions.add(completion.with(completion.trace().with(values)));
        }
        return new ScoredGroup(group.group().with(completions), group.channels(), group.rewards());
    }
}
