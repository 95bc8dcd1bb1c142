package org.waggle.driver.state;

import java.io.Serializable;
import java.nio.FloatBuffer;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.state.LocalGradientTransfer.Ticket;
import org.waggle.executor.optimizer.GradientValues;

/** One lane's part of one shard of the gradient. */
public final class GradientShard implements Serializable {
    private final int lane;
    private final GradientValues values;
    private final GradientTransport transport;
    private final WeightedSums sums;
    private final @Nullable Ticket ticket;

    /**
     * Creates a part from a buffer.
     *
     * @param lane lane that computed it; parts are summed in lane order
     * @param values [shard length], not to be modified; may be libtorch memory that is valid only as long as the lane's
     *     task or its {@link LocalGradientTransfer}
     * @param transport its encoding in the shuffle
     * @param sums the lane's metrics; only in a node's first shard
     */
    public GradientShard(int lane, FloatBuffer values, GradientTransport transport, WeightedSums sums) {
        this(lane, () -> values, transport, sums);
    }

    /** Creates a part from values in host or device memory. */
    public GradientShard(int lane, GradientValues values, GradientTransport transport, WeightedSums sums) {
        this(lane, values, transport, sums, null);
    }

    private GradientShard(
            int lane, GradientValues values, GradientTransport transport, WeightedSums sums, @Nullable Ticket ticket) {
        this.lane = lane;
        this.values = values;
        this.transport = transport;
        this.sums = sums;
        this.ticket = ticket;
    }

    private Object writeReplace() {
        return ShardCodec.GRADIENT.proxy(this);
    }

    /** Gradient values that were deserialized from a shuffle. The task that read them owns the array exclusively. */
    record Received(float[] array) implements GradientValues {

        @Override
        public FloatBuffer floats() {
            return FloatBuffer.wrap(array);
        }
    }

    /** Returns whether the values may be overwritten when the lanes' parts are summed. */
    boolean isWritable() {
        return ticket != null || values instanceof Received;
    }

    /** Returns the array of deserialized values, if any, to the array pool. This shard must not be read afterwards. */
    void release() {
        if (values instanceof Received received) {
            ArrayPool.release(received.array());
        }
    }

    /**
     * Returns this shard, marked so that serialization writes only the given in-process handle instead of the values.
     */
    GradientShard travellingAs(Ticket ticket) {
        return new GradientShard(lane, values, transport, sums, ticket);
    }

    /**
     * Returns the in-process handle that is serialized in place of this shard, or null if the values are serialized.
     */
    public @Nullable Ticket ticket() {
        return ticket;
    }

    /** Returns the index of the lane that computed this part. */
    public int lane() {
        return lane;
    }

    /** Returns a buffer positioned at the first value, [shard length]. */
    public FloatBuffer values() {
        return values.floats().duplicate();
    }

    /** Returns the values without copying them from their device. */
    GradientValues held() {
        return values;
    }

    /** Returns the part's encoding in the shuffle. */
    public GradientTransport transport() {
        return transport;
    }

    /** Returns the lane's metrics. */
    public WeightedSums sums() {
        return sums;
    }
}
