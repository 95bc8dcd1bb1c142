package org.waggle.executor.engine.optimizer;

import java.io.Serializable;

/** A shard of weights and their AdamW moments, on any device. */
public interface TrainedShard extends Serializable {
    /** Returns this shard if it is on the Java heap, else a copy that is. */
    OptimizerShard onHeap();

    /**
     * Updates the shard in place.
     *
     * @param gradient before scaling, [elements]
     */
    void update(AdamW optimizer, GradientValues gradient, AdamW.Update update);
}
