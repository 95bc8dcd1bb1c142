package org.waggle.driver.run.memory;

import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/**
 * The device that a run computes on.
 *
 * @param cpu how the CPU computes; empty for a GPU
 * @param holdsState whether a GPU also holds the master weights and the optimizer state, which only a single process
 *     does
 */
record Device(Optional<CpuArithmetic> cpu, boolean holdsState) {
    /** The CPU that needs the most memory. */
    static final Device CPU = cpu(CpuArithmetic.FALLBACK);

    static final Device GPU = new Device(Optional.empty(), false);
    static final Device GPU_WITH_STATE = new Device(Optional.empty(), true);

    static Device cpu(CpuArithmetic arithmetic) {
        return new Device(Optional.of(arithmetic), false);
    }

    boolean isGpu() {
        return cpu.isEmpty();
    }

    /** Returns the dtype of activations and caches. */
    Precision computed(Precision precision) {
        return cpu.map(arithmetic -> arithmetic.computed(precision)).orElse(precision);
    }

    boolean usesKernels(Precision precision) {
        return cpu.filter(arithmetic -> arithmetic.usesKernels(precision)).isPresent();
    }
}
