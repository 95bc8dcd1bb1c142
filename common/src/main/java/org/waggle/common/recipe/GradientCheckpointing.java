package org.waggle.common.recipe;

/** Whether the backward pass recomputes the layers' activations. Gradients stay bitwise identical. */
public enum GradientCheckpointing {
    /**
     * Recomputes them, unless the run is on CPUs that have the memory to keep them. The driver decides that whenever a
     * run starts or resumes.
     */
    AUTO,
    /** Always recomputes them. */
    TRUE,
    /** Always keeps them. */
    FALSE;

    /** Returns whether activations are recomputed. Without a memory plan that has room for them, they are. */
    public boolean recomputes() {
        return this != FALSE;
    }
}
