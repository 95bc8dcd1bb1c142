package org.waggle.executor.engine.runtime;

import java.io.Serializable;
import org.waggle.common.data.Precision;

/**
 * How a process computes on its CPU, which decides the dtypes of its tensors and so their memory.
 *
 * @param kernels whether it has the {@link CpuKernels}
 * @param bfloat16 whether it multiplies bfloat16 with instructions for that (docs/internals/decisions/numerics.md)
 */
public record CpuArithmetic(boolean kernels, boolean bfloat16) implements Serializable {
    /** libtorch's operators in float32, which any CPU can use, and which need the most memory. */
    public static final CpuArithmetic FALLBACK = new CpuArithmetic(false, false);

    /** Returns the arithmetic that this build, CPU and environment offer, without loading libtorch. */
    public static CpuArithmetic expected() {
        return new CpuArithmetic(
                KernelLibrary.whyUnavailable().isEmpty(), CpuFeatures.here().multipliesBfloat16());
    }

    /** Returns the dtype of the activations. Without instructions for it, bfloat16 would be slower than float32. */
    public Precision computed(Precision precision) {
        return bfloat16 ? precision : Precision.FLOAT32;
    }

    /**
     * Returns whether a language model computes with the CPU kernels throughout. They take float32 activations, and
     * weights of any dtype.
     */
    public boolean usesKernels(Precision precision) {
        return kernels && computed(precision) == Precision.FLOAT32;
    }

    /** Returns the dtype in which a language model's weights are held in memory. */
    public Precision held(Precision precision) {
        return usesKernels(precision) ? precision : computed(precision);
    }
}
