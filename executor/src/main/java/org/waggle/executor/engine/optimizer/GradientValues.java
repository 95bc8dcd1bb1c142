package org.waggle.executor.engine.optimizer;

import java.nio.FloatBuffer;

/** A float32 gradient on any device. */
@FunctionalInterface
public interface GradientValues {
    /** Returns the values in host memory, [elements] from the start of the buffer. Callers must not modify them. */
    FloatBuffer floats();
}
