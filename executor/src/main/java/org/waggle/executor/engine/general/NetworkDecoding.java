package org.waggle.executor.engine.general;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.List;
import java.util.Map;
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

    @Override
    public DecodingForm form() {
        return DecodingForm.fastest(policy);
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
    public void append(
            IValue model, SlotCache cache, PtNDArray tokens, PtNDArray spans, Map<String, PtNDArray> tables) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(cache.entries()).tensor(tokens).tensor(spans).dictionary(tables);
            policy.script().run(threads(), "append", model(arguments, model));
        }
    }

    @Override
    public TorchArguments stepArguments(IValue model, List<PtNDArray> cache) {
        return model(new TorchArguments().list(cache), model);
    }

    @Override
    public long step(TorchArguments arguments) {
        try (IValue number = policy.script().value(threads(), "step", arguments)) {
            return number.toLong();
        }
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
