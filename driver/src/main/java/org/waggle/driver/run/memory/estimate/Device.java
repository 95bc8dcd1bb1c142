package org.waggle.driver.run.memory.estimate;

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
public record Device(Optional<CpuArithmetic> cpu, boolean holdsState) {
    /** The CPU that needs the most memory. */
    public static final Device CPU = cpu(CpuArithmetic.FALLBACK);

    public static final Device GPU = new Device(Optional.empty(), false);
    public static final Device GPU_WITH_STATE = new Device(Optional.empty(), true);

    /** Returns a CPU that computes with the given arithmetic. */
    public static Device cpu(CpuArithmetic arithmetic) {
        return new Device(Optional.of(arithmetic), false);
    }

    /** Whether this is a GPU rather than a CPU. */
    public boolean isGpu() {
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
