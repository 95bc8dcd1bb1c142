package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.DecodingMemory;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.SessionSpec;
import org.waggle.executor.engine.loaded.PolicyTensors;
import org.waggle.executor.engine.loaded.TorchPolicy;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/** A policy that can open decoding sessions. */
public abstract class GeneratingPolicy extends TorchPolicy {
    private final DecodingModel decodingModel = new DecodingModel(this);

    /** Takes ownership of the tensors. */
    protected GeneratingPolicy(PolicyTensors tensors) {
        super(tensors);
    }

    /** Casts a policy to this class for benchmarks of the engine's internals, or throws if it is not a decoder. */
    static GeneratingPolicy of(Policy policy) {
        if (policy instanceof GeneratingPolicy generating) {
            return generating;
        }
        throw RunException.input("Cannot benchmark the model: it is not a decoder");
    }

    /** Appends the weights, extras and settings. The LM head is {@code lm_head.weight} even if it is tied. */
    protected abstract TorchArguments network(TorchArguments arguments);

    /** Returns the inverse frequencies of RoPE, on the policy's device. */
    protected abstract PtNDArray frequencies();

    /** Returns whether the architecture has declared {@code standardLayers}. */
    protected abstract boolean hasStandardLayers();

    /** Returns the calls that decode with this policy. */
    DecodingCalls decoding() {
        return new DecodingCalls(this);
    }

    /** Returns how batches are shaped for a cache of this form. Other layers may call any of libtorch's operators. */
    Batching batching(DecodingForm form) {
        return form == DecodingForm.POOLED && hasStandardLayers() ? Batching.EXACT : Batching.PADDED;
    }

    @Override
    public <S> S session(SessionSpec<S> spec) {
        tensors().requireUnchanged();
        if (spec instanceof DecodingSpec text) {
            return spec.type().cast(CachedDecoding.open(this, text));
        }
        throw new IllegalArgumentException("Invalid session type: %s (must be DecodingSession)"
                .formatted(spec.type().getSimpleName()));
    }

    /** Returns where sessions keep their activations; empty unless they were asked to, and this policy can. */
    protected Optional<RolloutActivations> rolloutActivations() {
        return Optional.empty();
    }

    DecodingMemory decodingMemory() {
        return shape().decodingMemory(settings().precision());
    }

    DecodingModel decodingModel() {
        return decodingModel;
    }

    /** Returns api.py, on the policy's device. */
    protected TorchScript engineScript() {
        return TorchRuntime.instance().script().on(settings().device());
    }

    /** Calls a method of api.py on the decoding threads. */
    void decode(String method, TorchArguments arguments) {
        engineScript().run(settings().decodingThreads(), method, arguments);
    }

    /** As {@link #decode}; the caller closes the result. */
    IValue decodedValue(String method, TorchArguments arguments) {
        return engineScript().value(settings().decodingThreads(), method, arguments);
    }

    /** As {@link #decode}; the returned tensors belong to the owner. */
    List<PtNDArray> decoded(String method, TorchArguments arguments, PtNDManager owner) {
        return engineScript().tensors(settings().decodingThreads(), method, arguments, owner);
    }
}
