package org.waggle.driver.run.preflight;

import java.util.Optional;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.executor.model.policy.ModelSpec;

/** Checks that a model's shards fit Java's buffers, which a run might otherwise learn at its first checkpoint. */
record ShardCheck(int shards, ModelSpec model) {
    /** The float32 values of the largest byte array. */
    private static final long LARGEST = (Integer.MAX_VALUE - 8) / Float.BYTES;

    Optional<DeferredRecipeError> findError() {
        long fewest = (model.parameters() + LARGEST - 1) / LARGEST;
        return shards >= fewest
                ? Optional.empty()
                : Optional.of(new DeferredRecipeError(
                        "engine.shards",
                        "Invalid engine.shards: %d (must be >= %d: %s trains %,d parameters, and a shard holds less than 2 GiB)"
                                .formatted(shards, fewest, model.name(), model.parameters())));
    }
}
