package org.waggle.executor.learn.gradient;

import java.util.List;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.TokenBatch;

/** Gives the workloads the token batches that a lane would make. */
public final class PackedBatches {
    private PackedBatches() {}

    /** Returns the batch of each micro-batch, for a model whose value head has so many outputs. */
    public static List<TokenBatch> of(MicroBatches batches, List<TrainingSequence> sequences, int values) {
        return batches.splitEach(sequences).stream()
                .map(items -> new MicroBatch(items, values).tokens())
                .toList();
    }
}
