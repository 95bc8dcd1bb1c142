package org.waggle.executor.learn.gradient;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.TrainingSequence;

/**
 * The value estimates of a frozen initial critic. They are added to the value head's outputs, so the head learns only
 * the residual.
 */
public final class InitialValues {
    private static final String ATTACHMENT = "initial_values";

    private InitialValues() {}

    /**
     * Adds initial values to the critic's values of all completions.
     *
     * @param groups with the value head's outputs in their traces
     * @param values computes them before each token and after the last, [sequences][tokens + 1]
     */
    public static List<Group> addedTo(List<Group> groups, Function<List<TrainingSequence>, float[][]> values) {
        float[][] initial = values.apply(SampledSequences.of(groups));
        return SampledSequences.noted(groups, (index, completion) -> {
            float[] sum = completion.trace().values().clone();
            for (int token = 0; token < sum.length; token++) {
                sum[token] += initial[index][token];
            }
            return completion.with(completion.trace().with(sum)).attaching(ATTACHMENT, Attachment.of(initial[index]));
        });
    }

    /** Returns the initial value before each token, [tokens]; zeros without an initial critic. */
    public static float[] of(Completion completion) {
        Attachment attached = completion.attachments().get(ATTACHMENT);
        return Arrays.copyOf(attached == null ? new float[0] : attached.floats(), completion.length());
    }

    /**
     * Subtracts the frozen initial critic's estimates from a completion's values or returns, leaving the value head's
     * share, [tokens].
     */
    public static float[] subtractedFrom(float[] values, Completion completion) {
        float[] rest = Arrays.copyOf(values, completion.length());
        float[] initial = of(completion);
        for (int token = 0; token < rest.length; token++) {
            rest[token] -= initial[token];
        }
        return rest;
    }
}
