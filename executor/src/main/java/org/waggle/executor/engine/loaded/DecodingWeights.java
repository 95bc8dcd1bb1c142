package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.jni.IValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the weights in the layout for decoding. The first decoding session creates it, and all sessions share it.
 */
public final class DecodingWeights {

    private final boolean outlivesSessions;
    private @Nullable IValue value;
    private int sessions;

    /**
     * Creates a holder that has no weights yet.
     *
     * @param outlivesSessions whether the weights are kept until {@link #free}, rather than until the last session ends
     */
    public DecodingWeights(boolean outlivesSessions) {
        this.outlivesSessions = outlivesSessions;
    }

    /**
     * Returns the weights, creating them with {@code make} if necessary. Each call needs a matching {@link #release}.
     */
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
