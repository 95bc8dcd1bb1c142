package org.waggle.driver.spark;

import org.apache.spark.SerializableWritable;
import org.apache.spark.broadcast.Broadcast;

/** A broadcast that sends its value in an {@link Envelope}, and unwraps it on access. */
final class EnvelopeBroadcast<T> extends Broadcast<T> {
    private final Broadcast<SerializableWritable<Envelope<T>>> sent;

    EnvelopeBroadcast(Broadcast<SerializableWritable<Envelope<T>>> sent) {
        super(sent.id(), SparkTypes.anyTag());
        this.sent = sent;
    }

    /** Returns Spark's logger name. Under Waggle's logger, Spark's routine messages would reach the terminal. */
    @Override
    public String logName() {
        return Broadcast.class.getName();
    }

    @Override
    public T getValue() {
        return Envelope.unwrap(sent.value());
    }

    @Override
    public void doUnpersist(boolean blocking) {
        sent.unpersist(blocking);
    }

    @Override
    public void doDestroy(boolean blocking) {
        sent.destroy(blocking);
    }
}
