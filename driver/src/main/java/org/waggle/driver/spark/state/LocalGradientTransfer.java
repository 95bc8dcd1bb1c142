package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes one update's gradients by reference when all tasks run in one process. The shuffle carries only handles
 * (tickets), which the receiving tasks exchange for the shards.
 *
 * @param number identifies this transfer within the process
 */
public record LocalGradientTransfer(long number) implements Serializable {
    /** The no-op transfer, with which gradients are serialized through the shuffle. */
    public static final LocalGradientTransfer SERIALIZED = new LocalGradientTransfer(0);

    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final Map<Long, Desk> DESKS = new ConcurrentHashMap<>();

    /** The handle that a shuffle carries in place of a shard. */
    public record Ticket(long handover, int lane, int shard) implements Serializable {}

    private record Desk(Map<Ticket, GradientShard> shards, Queue<Runnable> owners) {
        Desk() {
            this(new ConcurrentHashMap<>(), new ConcurrentLinkedQueue<>());
        }
    }

    /** Opens a transfer, on which the caller must call {@link #finish}. */
    public static LocalGradientTransfer begin() {
        LocalGradientTransfer transfer = new LocalGradientTransfer(NUMBERS.incrementAndGet());
        DESKS.put(transfer.number, new Desk());
        return transfer;
    }

    private boolean isTravelling() {
        return number == SERIALIZED.number;
    }

    /**
     * Registers a lane's part of a shard.
     *
     * @param shard the shard's partition index
     * @return the part to shuffle: one serialized as a ticket, or {@code part} itself for {@link #SERIALIZED}
     */
    public GradientShard leave(int shard, GradientShard part) {
        if (isTravelling()) {
            return part;
        }
        Ticket ticket = new Ticket(number, part.lane(), shard);
        GradientShard left = part.travellingAs(ticket);
        desk(number).shards().put(ticket, left);
        return left;
    }

    /**
     * Runs an action that frees gradient memory when this transfer finishes, or immediately for {@link #SERIALIZED}.
     */
    public void freeing(Runnable owner) {
        if (isTravelling()) {
            owner.run();
        } else {
            desk(number).owners().add(owner);
        }
    }

    /**
     * Frees the registered gradients after their update. Do not call this after a failure: tasks may still be reading
     * them, and the process is about to exit.
     */
    public void finish() {
        if (isTravelling()) {
            return;
        }
        Desk desk = desk(number);
        DESKS.remove(number);
        desk.owners().forEach(Runnable::run);
    }

    /** Returns a ticket's shard. A ticket is valid only once, because shards may be summed in place. */
    public static GradientShard redeem(Ticket ticket) {
        GradientShard left = desk(ticket.handover()).shards().remove(ticket);
        return Objects.requireNonNull(left, "The gradient ticket was already redeemed");
    }

    private static Desk desk(long number) {
        return Objects.requireNonNull(DESKS.get(number), "The gradient handover is closed");
    }
}
