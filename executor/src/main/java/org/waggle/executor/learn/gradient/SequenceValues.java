package org.waggle.executor.learn.gradient;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Computes a model's value head outputs, without gradients.
 *
 * @param microBatchTokens maximum tokens per forward pass
 */
public record SequenceValues(int microBatchTokens) {
    /** Returns the values before each token and after the last, [sequences][values][tokens + 1]. */
    public float[][][] of(OpenPolicy judge, List<TrainingSequence> sequences) {
        return of(
                judge,
                sequences,
                micro -> new MicroBatch(micro, judge.spec().text().values()));
    }

    /** Returns a decoder's values followed by its final hidden states, [sequences][values + hidden][tokens + 1]. */
    public float[][][] withHiddenStates(OpenPolicy judge, List<TrainingSequence> sequences) {
        return of(
                judge,
                sequences,
                micro -> MicroBatch.withHiddenStates(micro, judge.spec().text()));
    }

    private float[][][] of(
            OpenPolicy judge, List<TrainingSequence> sequences, Function<List<TrainingItem>, MicroBatch> batch) {
        float[][][] values = new float[sequences.size()][][];
        MicroBatches.forEach(microBatchTokens, judge.policy(), sequences, micro -> {
            float[][] scores = batch.apply(micro).scoredBy(judge, 1).values();
            int from = 0;
            for (TrainingItem item : micro) {
                int to = from + item.sequences().get(0).tokens().length + 1;
                values[item.samples()[0]] = new float[scores.length][];
                for (int value = 0; value < scores.length; value++) {
                    values[item.samples()[0]][value] = Arrays.copyOfRange(scores[value], from, to);
                }
                from = to;
            }
        });
        return values;
    }
}
