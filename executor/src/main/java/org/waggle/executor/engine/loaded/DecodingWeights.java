package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.jni.IValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Weights in the form that decoding takes, which the first session makes and all sessions share. */
public final class DecodingWeights {

    private final boolean outlivesSessions;
    private @Nullable IValue value;
    private int sessions;

    /** @param outlivesSessions whether they stay until {@link #free}, rather than until the last session ends */
    public DecodingWeights(boolean outlivesSessions) {
        this.outlivesSessions = outlivesSessions;
    }

    /** Returns the weights, which stay until they are released as often as they were acquired. */
    public synchronized IValue acquire(Supplier<IValue> make) {
        IValue held = value == null ? make.get() : value;
        value = held;
        sessions++;
        return held;
    }

    /** Ends one {@link #acquire}. The last frees the weights, unless they outlive sessions. */
    public synchronized void release() {
        if (--sessions == 0 && !outlivesSessions) {
            free();
        }
    }

    synchronized void free() {
        if (value != null) {
            value.close();
            value = null;
        }
    }
}
