package org.waggle.executor.engine.tuned;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.decoding.Batching;
import org.waggle.executor.engine.decoding.DecodingForm;
import org.waggle.executor.engine.decoding.DecodingPath;
import org.waggle.executor.engine.decoding.SlotCache;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;

/** Decodes Llama-like models through api.py. */
record TunedDecoding(DecoderPolicy policy) implements DecodingPath {
    @Override
    public DecodingForm form() {
        if (policy.settings().gpu().isEmpty()) {
            return policy.usesKernels() ? DecodingForm.POOLED : DecodingForm.GROWING;
        }
        return TorchRuntime.instance().records() ? DecodingForm.RECORDED : DecodingForm.FIXED;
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
    public void append(IValue model, SlotCache cache, PtNDArray tokens, PtNDArray spans, PtNDArray table) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(cache.entries()).tensor(tokens).tensor(spans).tensor(table);
            policy.decode("append", arguments.shared(model));
        }
    }

    @Override
    public TorchArguments stepArguments(
            IValue model, List<PtNDArray> cache, DecodingForm form, int used, PtNDArray runs, PtNDArray table) {
        TorchArguments arguments = new TorchArguments().list(cache);
        boolean flash = form == DecodingForm.RECORDED && policy.settings().precision() == Precision.BFLOAT16;
        return arguments.shared(model).integer(used).tensor(runs).tensor(table).flag(flash);
    }

    @Override
    public long step(TorchArguments arguments, PtNDArray graphBuffer) {
        try (IValue number = policy.decodedValue("step", arguments.tensor(graphBuffer))) {
            return number.toLong();
        }
    }

    @Override
    public PtNDArray logits(TorchArguments arguments, PtNDManager owner) {
        return policy.decoded("next_logits", arguments, owner).get(0);
    }
}
