package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;

/**
 * One of the GPUs among which a gradient lane divides its models.
 *
 * @param span how many those are; 1 also on CPUs
 */
record LaneGpu(int index, int span) {
    static final LaneGpu ONLY = new LaneGpu(0, 1);

    static Stream<LaneGpu> all(int span) {
        return IntStream.range(0, span).mapToObj(index -> new LaneGpu(index, span));
    }

    boolean isDivided() {
        return span > 1;
    }

    /** Returns a model with the sizes of what this GPU holds of it. */
    BaseModel share(BaseModel model) {
        return isDivided()
                ? new BaseModel(
                        model.spec(),
                        model.identity(),
                        model.mappedBytes(),
                        model.sizes().on(this, model.spec()))
                : model;
    }

    /** Returns the weights of a {@link #share}, which rollouts displace if it is not the whole model. */
    List<MemoryPart> held(List<MemoryPart> weights) {
        return isDivided()
                ? weights.stream().map(part -> part.during(When.GRADIENT)).toList()
                : weights;
    }
}
