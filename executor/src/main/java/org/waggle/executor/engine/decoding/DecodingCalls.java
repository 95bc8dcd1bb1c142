package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.List;
import java.util.Map;
import org.waggle.executor.engine.runtime.TorchArguments;

/** The decoding calls of network_api.py, which run a policy's forward script. */
record DecodingCalls(GeneratingPolicy policy) {

    /** Returns the model value that the other methods take, given the result of {@code decoding_copies} in api.py. */
    IValue model(IValue copies) {
        try (TorchArguments arguments = new TorchArguments()) {
            return value(
                    "decoding_model",
                    policy.model().appendTo(arguments, Map.of()).shared(copies));
        }
    }

    /** Returns the result of a method of the script, which the caller closes. */
    IValue value(String method, TorchArguments arguments) {
        return policy.script().value(threads(), method, arguments);
    }

    /** Returns the list of matrices that a token is multiplied by, with the LM head last. The caller closes it. */
    IValue matrices(IValue model) {
        try (TorchArguments arguments = new TorchArguments()) {
            return value("matrices", model(arguments, model));
        }
    }

    /**
     * Prefills a batch of prompts.
     *
     * @param ids token ids, [B, L], padded on the right
     * @param lengths prompt lengths, [B]
     * @return the prompts' cache entries (slots.py), which belong to {@code owner}
     */
    List<PtNDArray> prefill(IValue model, PtNDArray ids, PtNDArray lengths, DecodingForm form, PtNDManager owner) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments
                    .tensor(ids)
                    .tensor(lengths)
                    .flag(form == DecodingForm.POOLED)
                    .flag(policy.batching(form) == Batching.EXACT);
            return policy.script().tensors(threads(), "prefill", model(arguments, model), owner);
        }
    }

    /**
     * Feeds tokens to rows of a cache that has room for them.
     *
     * @param tokens [2, T]: ids and positions
     * @param spans [n, 4]; see spans.py
     * @param tables where the tokens' keys are; see slots.py
     */
    void append(IValue model, SlotCache cache, PtNDArray tokens, PtNDArray spans, Map<String, PtNDArray> tables) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(cache.entries()).tensor(tokens).tensor(spans).dictionary(tables);
            policy.script().run(threads(), "append", model(arguments, model));
        }
    }

    /** Returns the leading arguments of {@link #step} and {@link #logits}. */
    TorchArguments stepArguments(IValue model, List<PtNDArray> cache, Batching batching) {
        return model(new TorchArguments().list(cache), model).flag(batching == Batching.EXACT);
    }

    /** Runs or captures a step, and returns the number of any CUDA graph. */
    long step(TorchArguments arguments) {
        try (IValue number = value("step", arguments)) {
            return number.toLong();
        }
    }

    /** Runs the forward pass of {@link #step} without sampling, and returns the logits, [rows, vocabulary]. */
    PtNDArray logits(TorchArguments arguments, PtNDManager owner) {
        return policy.script()
                .tensors(threads(), "next_logits", arguments, owner)
                .get(0);
    }

    private TorchArguments model(TorchArguments arguments, IValue model) {
        return arguments.shared(model).tensor(policy.model().frequencies());
    }

    private int threads() {
        return policy.settings().decodingThreads();
    }
}
