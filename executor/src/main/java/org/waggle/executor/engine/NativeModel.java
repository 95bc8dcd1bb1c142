package org.waggle.executor.engine;

/** Something that holds weights in native memory until it is closed. */
public interface NativeModel extends AutoCloseable {
    @Override
    void close();
}
