package org.waggle.executor.engine.runtime;

import ai.djl.Device;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.jni.IValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Arguments of one call into the script, in order; closing frees the wrappers, never the tensors. */
public final class TorchArguments implements AutoCloseable {
    private final List<IValue> owned = new ArrayList<>();
    private final List<IValue> all = new ArrayList<>();

    /** Appends a {@code Tensor}. */
    public TorchArguments tensor(PtNDArray tensor) {
        return own(IValue.from(tensor));
    }

    /**
     * Appends a {@code Tensor} that the script copies to a device, and a {@code bool}: whether peer_copies.py must take
     * it through the host. Whatever may be on another GPU is passed in this way, so that {@link PeerCopies} tests the
     * pair.
     */
    public TorchArguments source(PtNDArray tensor, Device to) {
        return tensor(tensor).flag(PeerCopies.needsHost(tensor.getDevice(), to));
    }

    /** Appends a {@code Dict[str, Tensor]}. */
    public TorchArguments dictionary(Map<String, PtNDArray> tensors) {
        return own(IValue.stringMapFrom(tensors));
    }

    /** Appends a {@code List[Tensor]}. */
    public TorchArguments list(List<PtNDArray> tensors) {
        return own(IValue.listFrom(tensors.toArray(PtNDArray[]::new)));
    }

    /** Appends an {@code int}. */
    public TorchArguments integer(long value) {
        return own(IValue.from(value));
    }

    /** Appends a {@code float}. */
    public TorchArguments real(double value) {
        return own(IValue.from(value));
    }

    /** Appends a {@code bool}. */
    public TorchArguments flag(boolean value) {
        return own(IValue.from(value));
    }

    /** Appends a value without taking ownership, such as the list of a policy's parameters. */
    public TorchArguments shared(IValue value) {
        all.add(value);
        return this;
    }

    IValue[] values() {
        return all.toArray(new IValue[0]);
    }

    private TorchArguments own(IValue value) {
        owned.add(value);
        return shared(value);
    }

    @Override
    public void close() {
        owned.forEach(IValue::close);
        owned.clear();
    }
}
