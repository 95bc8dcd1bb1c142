package org.waggle.driver.memory;

/** The device that a run computes on. */
enum Device {
    CPU,
    GPU,
    /** A GPU that also holds the master weights and the optimizer state. Only single-process runs use this. */
    GPU_WITH_STATE;

    boolean isGpu() {
        return this != CPU;
    }
}
