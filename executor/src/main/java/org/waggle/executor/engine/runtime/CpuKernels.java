package org.waggle.executor.engine.runtime;

import java.io.Serializable;
import java.util.List;

/**
 * Which CPU kernels a JVM computes with (docs/internals/cpu-kernels.md).
 *
 * @param instructionSet such as {@code avx2}, or {@value #NONE} if libtorch's operators take their place
 * @param reason why there are none, and what to do about it; otherwise empty
 */
public record CpuKernels(String instructionSet, String reason) implements Serializable {
    /** The environment variable that chooses an instruction set, or {@value #NONE}. */
    public static final String VARIABLE = "WAGGLE_CPU_KERNELS";

    /** The name that stands for libtorch's own operators. */
    public static final String NONE = "none";

    /** In the order of register.cpp. */
    private static final List<String> INSTRUCTION_SETS = List.of("portable", "avx2", "avx512", "neon");

    /** Returns the kernels whose operator {@code instruction_set} gives this number. */
    static CpuKernels numbered(int number) {
        return new CpuKernels(INSTRUCTION_SETS.get(number), "");
    }

    static CpuKernels absent(String reason) {
        return new CpuKernels(NONE, reason);
    }

    /** Returns whether the library is in use. */
    public boolean isLoaded() {
        return !instructionSet.equals(NONE);
    }
}
