package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDManager;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.runtime.TorchRuntime;

/** Provides gradient accumulation vectors, which a CPU reuses across updates. */
final class GradientMemory {
    private static final SparePool<Sum> SPARE = SparePool.of(sum -> sum.owner().close());

    private GradientMemory() {}

    /** A vector and the owner of its memory. */
    record Sum(PtNDManager owner, FlatVector values, ComputeSettings settings, long size) {
        private static Sum of(ComputeSettings settings, long size) {
            PtNDManager owner = TorchRuntime.instance().manager(settings.device());
            return new Sum(owner, new FlatVector(owner, settings.threads(), Precision.FLOAT32, size), settings, size);
        }
    }

    private record Size(int threads, long values) {}

    /** Returns a zeroed vector, which the caller must pass to {@code giveBack}. */
    static Sum take(ComputeSettings settings, long size) {
        Sum sum = settings.gpu().isPresent()
                ? Sum.of(settings, size)
                : SPARE.take(new Size(settings.threads(), size), () -> Sum.of(settings, size));
        sum.values().zero();
        return sum;
    }

    static void giveBack(Sum sum) {
        if (sum.settings().gpu().isPresent()) {
            sum.owner().close();
        } else {
            SPARE.giveBack(new Size(sum.settings().threads(), sum.size()), sum);
        }
    }
}
