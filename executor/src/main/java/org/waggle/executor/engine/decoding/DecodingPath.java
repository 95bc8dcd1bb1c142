package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.List;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * The TorchScript decoding calls that differ between the engine's tuned path (Llama-like decoders) and its general path
 * (any architecture).
 */
public interface DecodingPath {
    /** The value that {@link #step} returns if it captured no CUDA graph. */
    long NO_GRAPH = -1;

    /** Returns the KV cache layout and CUDA graph mode that decode fastest on the policy's device. */
    DecodingForm form();

    /** Returns how batches are shaped for a cache of this form. */
    Batching batching(DecodingForm form);

    /**
     * Returns the TorchScript model value that this interface's other methods take, given the weight copies from the
     * script function {@code decoding_copies}. The caller closes the result.
     */
    IValue model(IValue copies);

    /** Returns the list of matrices that a token is multiplied by, with the LM head last. The caller closes it. */
    IValue matrices(IValue model);

    /**
     * Prefills a batch of prompts.
     *
     * @param ids token ids, [B, L], padded on the right
     * @param lengths prompt lengths, [B]
     * @return the prompts' cache entries (slots.py), which belong to {@code owner}
     */
    List<PtNDArray> prefill(IValue model, PtNDArray ids, PtNDArray lengths, DecodingForm form, PtNDManager owner);

    /**
     * Feeds tokens to rows of a cache that has room for them.
     *
     * @param tokens [2, T]: ids and positions
     * @param spans [n, 4]; see spans.py
     * @param table [n, 4], where the tokens' keys are in a pool (key_pool.py); empty for other caches
     */
    void append(IValue model, SlotCache cache, PtNDArray tokens, PtNDArray spans, PtNDArray table);

    /**
     * Returns the leading script arguments of a decoding step, which precede the sampling settings.
     *
     * @param used padded number of cached tokens that attention reads; 0 if there is no token to feed
     * @param runs the ranges of rows that share an attention call, [2, n]; see {@link KeyRuns}
     * @param table as for {@link #append}
     */
    TorchArguments stepArguments(
            IValue model, List<PtNDArray> cache, DecodingForm form, int used, PtNDArray runs, PtNDArray table);

    /**
     * Runs a step, and returns the number of its CUDA graph or {@link #NO_GRAPH}.
     *
     * @param graphBuffer holds the graph's input and output; empty unless a {@link DecodingForm#RECORDED} step is
     *     captured
     */
    long step(TorchArguments arguments, PtNDArray graphBuffer);

    /**
     * Runs the forward pass of {@link #step} without sampling, and returns the logits, [rows, vocabulary]. The
     * arguments are {@link #stepArguments} followed by the step's input tensor.
     */
    PtNDArray logits(TorchArguments arguments, PtNDManager owner);
}
