package org.waggle.executor.learn.gradient;

import java.util.List;
import java.util.Objects;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.Teacher;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Compares a policy with its teacher on sampled completions, without gradients.
 *
 * @param beta see {@link Teacher#beta}
 * @param microBatchTokens largest number of computed tokens of a pass
 */
public record TeacherComparison(OpenPolicy teacher, double beta, int microBatchTokens) {
    private static final String DIVERGENCE = "teacher-divergence";
    private static final String ENTROPY = "policy-entropy";

    /**
     * Returns the groups with what {@link #divergence} and {@link #entropy} read added to every completion.
     *
     * @param groups at least one, all sampled with the same settings
     */
    public List<Group> addedTo(OpenPolicy policy, List<Group> groups) {
        List<TrainingSequence> sequences = SampledSequences.of(groups);
        double temperature = groups.get(0).settings().scoringTemperature();
        double[] divergences = new double[sequences.size()];
        double[] entropies = new double[sequences.size()];
        MicroBatches.forEach(microBatchTokens, policy.policy(), sequences, micro -> {
            TokenScores scores = scores(policy, new MicroBatch(micro, 0), temperature);
            int from = 0;
            for (TrainingItem item : micro) {
                TrainingSequence sequence = item.sequences().get(0);
                divergences[item.samples()[0]] =
                        MicroBatch.trainedSum(scores.teacher().divergence(), from, sequence);
                entropies[item.samples()[0]] = MicroBatch.trainedSum(scores.entropy(), from, sequence);
                from += sequence.tokens().length;
            }
        });
        return SampledSequences.noted(
                groups,
                (index, completion) -> completion
                        .with(DIVERGENCE, Double.toString(divergences[index]))
                        .with(ENTROPY, Double.toString(entropies[index])));
    }

    private TokenScores scores(OpenPolicy policy, MicroBatch batch, double temperature) {
        TokenBatch tokens = batch.tokens().withTeacher(new Teacher(teacher.policy(), beta));
        return teacher.seeing(
                batch.sequences(),
                () -> policy.seeing(batch.sequences(), () -> policy.policy().score(tokens, temperature)));
    }

    /** Returns the divergence from the teacher in nats, summed over the tokens that the policy sampled. */
    public static double divergence(Completion compared) {
        return Double.parseDouble(Objects.requireNonNull(compared.extra().get(DIVERGENCE)));
    }

    /** Returns the policy's entropy in nats, summed over the same tokens. */
    public static double entropy(Completion compared) {
        return Double.parseDouble(Objects.requireNonNull(compared.extra().get(ENTROPY)));
    }
}
