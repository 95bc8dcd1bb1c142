package org.waggle.executor.engine;

/** A model that holds its weights in native memory until it is closed. */
public interface NativeModel extends AutoCloseable {
    @Override
    void close();
}
