package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * A pool of gradient accumulation vectors, reused across updates on the CPU. The OS zeroes fresh memory page by page on
 * first access, which takes a sixth as long as computing a gradient.
 *
 * <p>The pool holds one size at a time: taking a vector of another size frees the pooled ones.
 */
public final class GradientMemory {
    private static final List<Sum> SPARE = new ArrayList<>();

    private GradientMemory() {}

    /** A vector and the owner of its memory. */
    record Sum(PtNDManager owner, FlatVector values, ComputeSettings settings, long size) {
        private static Sum of(ComputeSettings settings, long size) {
            PtNDManager owner = TorchRuntime.instance().manager(settings.device());
            return new Sum(owner, new FlatVector(owner, settings.threads(), Precision.FLOAT32, size), settings, size);
        }

        private boolean fits(ComputeSettings wanted, long length) {
            return settings.threads() == wanted.threads() && size == length;
        }
    }

    /** Returns a zeroed vector, which the caller must pass to {@code giveBack}. */
    static Sum take(ComputeSettings settings, long size) {
        Sum sum = settings.gpu().isPresent() ? Sum.of(settings, size) : spare(settings, size);
        sum.values().zero();
        return sum;
    }

    private static synchronized Sum spare(ComputeSettings settings, long size) {
        if (!SPARE.isEmpty() && !SPARE.get(0).fits(settings, size)) {
            free();
        }
        return SPARE.isEmpty() ? Sum.of(settings, size) : SPARE.remove(SPARE.size() - 1);
    }

    static synchronized void giveBack(Sum sum) {
        if (sum.settings().gpu().isPresent()
                || !(SPARE.isEmpty() || SPARE.get(0).fits(sum.settings(), sum.size()))) {
            sum.owner().close();
        } else {
            SPARE.add(sum);
        }
    }

    /** Frees the pooled vectors that are not in use. */
    public static synchronized void free() {
        SPARE.forEach(sum -> sum.owner().close());
        SPARE.clear();
    }
}
