package org.waggle.executor.engine.general;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.List;
import org.waggle.executor.engine.decoding.Batching;
import org.waggle.executor.engine.decoding.DecodingForm;
import org.waggle.executor.engine.decoding.DecodingPath;
import org.waggle.executor.engine.decoding.SlotCache;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * Decodes through network_api.py, for models on the engine's general path, which runs any architecture's forward
 * script.
 */
record NetworkDecoding(NetworkPolicy policy) implements DecodingPath {
    /** A CUDA graph cannot capture data-dependent shapes, as in a mixture of experts, so a GPU's cache grows too. */
    @Override
    public DecodingForm form() {
        return policy.usesKernels() ? DecodingForm.POOLED : DecodingForm.GROWING;
    }

    /** An architecture's script may call any of libtorch's operators. */
    @Override
    public Batching batching(DecodingForm form) {
        return Batching.PADDED;
    }

    @Override
    public IValue model(IValue copies) {
        try (TorchArguments arguments = new TorchArguments()) {
            return policy.script()
                    .value(
                            threads(),
                            "decoding_model",
                            policy.network(arguments).shared(copies));
        }
    }

    @Override
    public IValue matrices(IValue model) {
        try (TorchArguments arguments = new TorchArguments()) {
            return policy.script().value(threads(), "matrices", model(arguments, model));
        }
    }

    @Override
    public List<PtNDArray> prefill(
            IValue model, PtNDArray ids, PtNDArray lengths, DecodingForm form, PtNDManager owner) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.tensor(ids).tensor(lengths).flag(form == DecodingForm.POOLED);
            return policy.script().tensors(threads(), "prefill", model(arguments, model), owner);
        }
    }

    @Override
    public void append(IValue model, SlotCache cache, PtNDArray tokens, PtNDArray spans, PtNDArray table) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(cache.entries()).tensor(tokens).tensor(spans).tensor(table);
            policy.script().run(threads(), "append", model(arguments, model));
        }
    }

    @Override
    public TorchArguments stepArguments(
            IValue model, List<PtNDArray> cache, DecodingForm form, int used, PtNDArray runs, PtNDArray table) {
        return model(new TorchArguments().list(cache), model)
                .integer(used)
                .tensor(runs)
                .tensor(table);
    }

    @Override
    public long step(TorchArguments arguments, PtNDArray graphBuffer) {
        policy.script().run(threads(), "step", arguments);
        return NO_GRAPH;
    }

    @Override
    public PtNDArray logits(TorchArguments arguments, PtNDManager owner) {
        return policy.script()
                .tensors(threads(), "next_logits", arguments, owner)
                .get(0);
    }

    private TorchArguments model(TorchArguments arguments, IValue model) {
        return arguments.shared(model).tensor(policy.frequencies());
    }

    private int threads() {
        return policy.settings().decodingThreads();
    }
}
