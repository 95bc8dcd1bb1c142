package org.waggle.common.recipe;

/** What training keeps in host memory instead of on the GPU. Gradients stay bitwise identical. */
public enum Offload {
    /**
     * The least offloading with which training fits in GPU memory. The driver resolves it whenever a run starts or
     * resumes.
     */
    AUTO,
    /** Nothing is offloaded to host memory. */
    NONE,
    /** The layer inputs that gradient checkpointing saves. */
    ACTIVATIONS,
    /**
     * The saved layer inputs, and the linear layers of an adapter's base model, which are uploaded one layer at a time.
     */
    BASE;

    /** Returns whether the saved layer inputs are in host memory. */
    public boolean movesActivations() {
        return this == ACTIVATIONS || this == BASE;
    }
}
