package org.waggle.driver.memory;

/** The device that a run computes on. */
enum Device {
    CPU,
    GPU,
    /** The GPU of a single process, which also holds the master weights and the optimizer state. */
    GPU_WITH_STATE;

    boolean isGpu() {
        return this != CPU;
    }
}
