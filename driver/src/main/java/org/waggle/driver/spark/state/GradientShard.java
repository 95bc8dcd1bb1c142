package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.lend.Fetch;
import org.waggle.driver.spark.lend.LostLoanException;
import org.waggle.driver.spark.state.LocalGradientTransfer.Ticket;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.engine.optimizer.ShardLoops;

/**
 * One lane's part of one shard of the gradient, or the sum of one task's lanes under the number of the first.
 *
 * @param lane lane that computed it; parts are summed in lane order
 * @param held the values on their device, [shard length], not to be modified; may be libtorch memory that is valid only
 *     as long as the lane's task or its transfer
 * @param transport its encoding in the shuffle
 * @param sums the lane's metrics; only in a node's first shard
 * @param ticket the in-process handle that is serialized in place of this shard, or null if the values are serialized
 */
public record GradientShard(
        int lane,
        GradientValues held,
        GradientTransport transport,
        WeightedSums sums,
        @Nullable Ticket ticket) implements Serializable {

    /** Creates a part from values in host or device memory. */
    public GradientShard(int lane, GradientValues values, GradientTransport transport, WeightedSums sums) {
        this(lane, values, transport, sums, null);
    }

    private Object writeReplace() {
        return ShardCodec.GRADIENT.proxy(this);
    }

    /**
     * Gradient values that were fetched, or deserialized from a shuffle. The task that read them owns the array
     * exclusively.
     */
    record Received(float[] array) implements GradientValues {

        @Override
        public FloatBuffer floats() {
            return FloatBuffer.wrap(array);
        }
    }

    /**
     * Reads the parts of a shard, and adds each to the first as it arrives, so that memory does not grow with the
     * lanes. Parts that are passed by reference take no memory, and are left to be summed in one pass, like the last
     * loans.
     *
     * @param arriving the parts in lane order
     * @param atOnce how many lent parts are fetched together
     * @return parts in lane order that have the same sum, bit for bit
     */
    public static List<GradientShard> collect(Iterator<GradientShard> arriving, int atOnce) throws LostLoanException {
        List<GradientShard> parts = new ArrayList<>();
        List<GradientShard> lent = new ArrayList<>();
        while (arriving.hasNext()) {
            GradientShard part = arriving.next();
            if (lent.size() == atOnce || !(part.held instanceof LentGradient)) {
                fetch(lent).forEach(fetched -> keepOrAdd(fetched, parts));
                lent.clear();
            }
            if (part.held instanceof LentGradient) {
                lent.add(part);
            } else {
                keepOrAdd(part, parts);
            }
        }
        parts.addAll(fetch(lent));
        return parts;
    }

    private static List<GradientShard> fetch(List<GradientShard> lent) throws LostLoanException {
        List<GradientShard> parts = new ArrayList<>();
        List<Fetch> fetches = new ArrayList<>();
        for (GradientShard part : lent) {
            LentGradient values = (LentGradient) part.held;
            Received own = new Received(ArrayPool.floats(values.length()));
            fetches.add(values.fetchInto(own.array()));
            parts.add(part.with(own));
        }
        for (Fetch fetch : fetches) {
            fetch.await();
        }
        return parts;
    }

    private static void keepOrAdd(GradientShard part, List<GradientShard> parts) {
        if (parts.size() == 1 && parts.get(0).held instanceof Received sum && part.held instanceof Received next) {
            ShardLoops.fastest().add(sum.floats(), List.of(next.floats()));
            parts.get(0).sums.add(part.sums);
            part.release();
        } else {
            parts.add(part);
        }
    }

    /** Returns this part with the same values in another place. */
    public GradientShard with(GradientValues others) {
        return new GradientShard(lane, others, transport, sums);
    }

    /** Returns whether the values may be overwritten when the lanes' parts are summed. */
    boolean isWritable() {
        return ticket != null || held instanceof Received;
    }

    /** Returns the array of received values, if any, to the array pool. This shard must not be read afterwards. */
    void release() {
        if (held instanceof Received received) {
            ArrayPool.release(received.array());
        }
    }

    /**
     * Returns this shard, marked so that serialization writes only the given in-process handle instead of the values.
     */
    GradientShard travellingAs(Ticket ticket) {
        return new GradientShard(lane, held, transport, sums, ticket);
    }

    /** Returns a buffer positioned at the first value, [shard length]. */
    public FloatBuffer values() {
        return held.floats().duplicate();
    }
}
