package org.waggle.executor.engine;

/** Estimates the bytes that a forward and backward pass needs beyond weights and gradients on a CPU. */
public interface ActivationMemory {
    /** The most tokens whose logits the CPU kernels hold at once; see {@code chunk_buffer} in head.py. */
    int KERNEL_HEAD_TOKENS = 384;

    /** Returns the bytes of activations saved for the backward pass of a micro-batch. */
    long layers(Activations activations, long tokens);

    /** Returns the bytes per token that generation keeps for training; 0 if this model and CPU cannot reuse them. */
    default long reused(ActivationReuse.Extent extent) {
        return 0;
    }

    /** Returns the float32 values of {@link #reused} in one layer; see reuse.py. */
    default long reusedWidth(ActivationReuse.Extent extent) {
        return 0;
    }

    /** Returns the bytes of temporary float32 copies of weights; 0 for a float32 model. */
    long widened();

    /** Returns the bytes of one chunk of logits, [tokens, vocabulary], which their derivatives overwrite. */
    long head(long tokens);
}
