package org.waggle.driver.run.resolve;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.resolve.ResolutionContext.Cluster;

/** What resolving a recipe can find out about the executors. Asking may start Spark. */
final class ExecutorFacts {
    private final Supplier<Cluster> size;
    private final LongSupplier gpuBytes;
    private @Nullable Cluster known;

    ExecutorFacts(Supplier<Cluster> size, LongSupplier gpuBytes) {
        this.size = size;
        this.gpuBytes = gpuBytes;
    }

    /** Returns the cluster's size. It is found once, so that all keys follow the same size. */
    Cluster size() {
        if (known == null) {
            known = size.get();
        }
        return known;
    }

    /** Returns the bytes of an executor's GPU, or 0 if they are unknown. */
    long gpuBytes() {
        return gpuBytes.getAsLong();
    }
}
