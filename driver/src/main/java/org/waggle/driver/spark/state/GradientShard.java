package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.state.LocalGradientTransfer.Ticket;
import org.waggle.executor.optimizer.GradientValues;

/** One lane's part of one shard of the gradient, or the sum of one task's lanes under the number of the first. */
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

        private void add(float[] other) {
            for (int i = 0; i < array.length; i++) {
                array[i] += other[i];
            }
        }
    }

    /**
     * Reads the parts of a shard, and adds each deserialized one to the first as it arrives, so that memory does not
     * grow with the lanes. Parts that are passed by reference take no memory, and are left to be summed in one pass.
     *
     * @param arriving the parts in lane order
     * @return parts in lane order that have the same sum, bit for bit
     */
    public static List<GradientShard> collect(Iterator<GradientShard> arriving) {
        List<GradientShard> parts = new ArrayList<>();
        while (arriving.hasNext()) {
            keepOrAdd(arriving.next(), parts);
        }
        return parts;
    }

    private static void keepOrAdd(GradientShard part, List<GradientShard> parts) {
        if (parts.size() == 1 && parts.get(0).values instanceof Received sum && part.values instanceof Received next) {
            sum.add(next.array());
            parts.get(0).sums.add(part.sums);
            part.release();
        } else {
            parts.add(part);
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
