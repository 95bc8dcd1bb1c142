package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Records the norm of the LM head gradient of each completion's log-probability, for allocators that use it.
 *
 * @param microBatchTokens maximum tokens per forward pass
 */
public record GradientNorms(int microBatchTokens) implements Serializable {
    /** Adds {@link Completion#GRADIENT_NORM} to every completion, computed with the policy that sampled it. */
    public List<Group> noted(OpenPolicy policy, List<Group> groups) {
        float[] norms = norms(policy, groups);
        return SampledSequences.noted(
                groups, (index, completion) -> completion.with(Completion.GRADIENT_NORM, Float.toString(norms[index])));
    }

    /** Returns the norms of all groups' completions, in order. */
    private float[] norms(OpenPolicy policy, List<Group> groups) {
        List<TrainingSequence> sequences = SampledSequences.of(groups);
        float[] norms = new float[sequences.size()];
        MicroBatches.forEach(microBatchTokens, policy.policy(), sequences, micro -> {
            int[] lengths = micro.stream()
                    .mapToInt(item -> item.sequences().get(0).tokens().length)
                    .toArray();
            double temperature = groups.get(0).settings().scoringTemperature();
            MicroBatch batch = new MicroBatch(micro, 0);
            float[] own = policy.seeing(
                    batch.sequences(), () -> policy.policy().headGradientNorms(batch.tokens(), lengths, temperature));
            for (int i = 0; i < own.length; i++) {
                norms[micro.get(i).samples()[0]] = own[i];
            }
        });
        return norms;
    }
}
