package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.List;
import java.util.Map;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * The TorchScript decoding calls that differ between the engine's tuned path (Llama-like decoders) and its general path
 * (any architecture).
 */
public interface DecodingPath {
    /** Returns the KV cache layout that decodes fastest on the policy's device. */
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
     * @param tables where the tokens' keys are; see slots.py
     */
    void append(IValue model, SlotCache cache, PtNDArray tokens, PtNDArray spans, Map<String, PtNDArray> tables);

    /** Returns the leading script arguments of a decoding step. The others are the same on both paths. */
    TorchArguments stepArguments(IValue model, List<PtNDArray> cache);

    /** Runs or captures a step, as {@code step} in api.py does, and returns the number of any CUDA graph. */
    long step(TorchArguments arguments);

    /**
     * Runs the forward pass of {@link #step} without sampling, and returns the logits, [rows, vocabulary]. The
     * arguments are those of {@code next_logits} in api.py.
     */
    PtNDArray logits(TorchArguments arguments, PtNDManager owner);
}
