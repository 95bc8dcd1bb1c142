package org.waggle.driver.spark;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectOutput;
import java.util.Objects;
import org.apache.hadoop.io.Writable;
import org.apache.spark.SerializableWritable;
import org.jspecify.annotations.Nullable;

/**
 * Carries a serializable value through any of Spark's serializers, without copying it while it stays in memory. Spark
 * always registers {@link SerializableWritable} with Kryo, and writes it by Java serialization.
 *
 * <p>Hadoop finds this class through the context class loader of the reading thread. A task's class loader has Waggle's
 * jar, but the loaders of Spark's network threads may not.
 */
final class Envelope<T> implements Writable {
    private @Nullable T value;

    static <T> SerializableWritable<Envelope<T>> wrap(T value) {
        Envelope<T> envelope = new Envelope<>();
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
