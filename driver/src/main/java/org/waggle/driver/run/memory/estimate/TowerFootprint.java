package org.waggle.driver.run.memory.estimate;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;
import org.waggle.executor.model.policy.ImageTower;
import org.waggle.executor.model.policy.TokenizerCache;

/**
 * The memory of a model's vision tower.
 *
 * @param identity equal for towers that are read from the same files
 * @param activationBytes what it holds at once for the largest image
 * @param precision that of its model; empty for the recipe's
 */
record TowerFootprint(String identity, long parameters, long activationBytes, Optional<Precision> precision) {
    /** Returns the tower of a model that reads images. */
    static Optional<TowerFootprint> of(BaseModel model, Optional<Precision> precision) {
        return TokenizerCache.prompts(model.spec())
                .processor()
                .supported()
                .map(vision -> new TowerFootprint(
                        model.identity(),
                        vision.tower().layout().size(),
                        vision.activations() * Float.BYTES,
                        precision));
    }

    /**
     * Returns the weights of some towers, and the activations of the largest. A lane encodes images beside its KV
     * cache, but before a micro-batch's passes, whose memory it can use.
     *
     * @param passBytes the memory of those passes
     */
    static List<MemoryPart> parts(List<TowerFootprint> towers, MemoryPlan plan, double passBytes) {
        double activations = towers.stream()
                .map(TowerFootprint::activationBytes)
                .max(Comparator.naturalOrder())
                .orElse(0L);
        String remark = "at most: the largest image that the model's key images allows";
        return Stream.concat(
                        towers.stream().map(tower -> tower.weights(plan)).distinct(),
                        Stream.of(
                                plan.ofRolloutLane("vision tower's activations", activations, remark),
                                plan.ofLane("vision tower beyond a micro-batch", activations - passBytes, remark)))
                .toList();
    }

    private MemoryPart weights(MemoryPlan plan) {
        Precision held = plan.device().isGpu() ? precision.orElse(plan.precision()) : ImageTower.ON_CPU;
        return new MemoryPart(
                        When.ALWAYS,
                        Owner.PROCESS,
                        "vision tower",
                        (double) parameters * held.bytes(),
                        "%,d frozen parameters".formatted(parameters))
                .on(plan.device())
                .sharedAs(identity + held);
    }
}
