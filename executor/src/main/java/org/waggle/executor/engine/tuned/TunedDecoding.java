package org.waggle.executor.engine.tuned;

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

/** Decodes Llama-like models through api.py. */
record TunedDecoding(DecoderPolicy policy) implements DecodingPath {

    @Override
    public DecodingForm form() {
        return DecodingForm.fastest(policy);
    }

    @Override
    public Batching batching(DecodingForm form) {
        return form == DecodingForm.POOLED ? Batching.EXACT : Batching.PADDED;
    }

    @Override
    public IValue model(IValue copies) {
        try (TorchArguments arguments = new TorchArguments()) {
            policy.model(arguments).shared(copies).real(policy.shape().normEpsilon());
            return policy.decodedValue("decoding_model", arguments);
        }
    }

    @Override
    public IValue matrices(IValue model) {
        try (TorchArguments arguments = new TorchArguments()) {
            return policy.decodedValue("matrices", arguments.shared(model));
        }
    }

    @Override
    public List<PtNDArray> prefill(
            IValue model, PtNDArray ids, PtNDArray lengths, DecodingForm form, PtNDManager owner) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.tensor(ids).tensor(lengths).flag(form == DecodingForm.POOLED);
            return policy.decoded("prefill", arguments.shared(model), owner);
        }
    }

    @Override
    public void append(
            IValue model, SlotCache cache, PtNDArray tokens, PtNDArray spans, Map<String, PtNDArray> tables) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(cache.entries()).tensor(tokens).tensor(spans).dictionary(tables);
            policy.decode("append", arguments.shared(model));
        }
    }

    @Override
    public TorchArguments stepArguments(IValue model, List<PtNDArray> cache) {
        return new TorchArguments().list(cache).shared(model);
    }

    @Override
    public long step(TorchArguments arguments) {
        try (IValue number = policy.decodedValue("step", arguments)) {
            return number.toLong();
        }
    }

    @Override
    public PtNDArray logits(TorchArguments arguments, PtNDManager owner) {
        return policy.decoded("next_logits", arguments, owner).get(0);
    }
}
