package org.waggle.driver.spark;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectOutput;
import java.util.Objects;
import org.apache.hadoop.io.Writable;
import org.apache.spark.SerializableWritable;
import org.apache.spark.util.KnownSizeEstimation;
import org.jspecify.annotations.Nullable;

/**
 * Carries a serializable value through any of Spark's serializers, without copying it while it stays in memory. Spark
 * always registers {@link SerializableWritable} with Kryo, and writes it by Java serialization.
 *
 * <p>Hadoop finds this class through the context class loader of the reading thread. A task's class loader has Waggle's
 * jar, but the loaders of Spark's network threads may not.
 */
class Envelope<T> implements Writable {
    private @Nullable T value;

    /** Spark's memory store takes an object's own word for its size. */
    static final class Uncounted<T> extends Envelope<T> implements KnownSizeEstimation {
        @Override
        public long estimatedSize() {
            return 0;
        }
    }

    static <T> SerializableWritable<Envelope<T>> wrap(T value) {
        return wrap(value, new Envelope<>());
    }

    /** Wraps a value that takes none of Spark's storage memory, but is still written whole if it is evicted. */
    static <T> SerializableWritable<Envelope<T>> wrapUncounted(T value) {
        return wrap(value, new Uncounted<>());
    }

    private static <T> SerializableWritable<Envelope<T>> wrap(T value, Envelope<T> envelope) {
        envelope.value = value;
        return new SerializableWritable<>(envelope);
    }

    static <T> T unwrap(SerializableWritable<Envelope<T>> wrapped) {
        return Objects.requireNonNull(wrapped.value().value);
    }

    @Override
    public void write(DataOutput output) throws IOException {
        ((ObjectOutput) output).writeObject(value);
    }

    @Override
    @SuppressWarnings("unchecked")
    public void readFields(DataInput input) throws IOException {
        try {
            value = (T) ((ObjectInput) input).readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
    }
}
