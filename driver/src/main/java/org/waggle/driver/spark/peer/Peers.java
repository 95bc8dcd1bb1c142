package org.waggle.driver.spark.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.SparkEnv;
import org.apache.spark.storage.BlockManagerId;
import org.jspecify.annotations.Nullable;
import scala.collection.Iterator;

/**
 * The processes that the driver knew at one moment.
 *
 * @param members the block managers of the driver and of all executors
 * @param nanos when the driver was asked, by {@link System#nanoTime}
 */
public record Peers(List<BlockManagerId> members, long nanos) {
    /** How long the driver's answer is reused, so that its traffic does not grow with the number of loans. */
    private static final Duration REUSE = Duration.ofSeconds(1);

    /** Guarded by the class. */
    private static @Nullable Peers latest;

    /** Asks the driver, from any process. */
    public static Peers now(SparkEnv env) {
        long asked = System.nanoTime();
        List<BlockManagerId> members = new ArrayList<>();
        Iterator<BlockManagerId> all =
                env.blockManager().master().getMemoryStatus().keysIterator();
        while (all.hasNext()) {
            members.add(all.next());
        }
        return new Peers(List.copyOf(members), asked);
    }

    /** Returns whether Spark has removed an executor. A removal within the last second may be missed. */
    public static synchronized boolean isRemoved(String executor) {
        if (latest == null || System.nanoTime() - latest.nanos > REUSE.toNanos() || !latest.has(executor)) {
            latest = now(SparkEnv.get());
        }
        return !latest.has(executor);
    }

    /** Returns how long Spark bears with a silent process. */
    public static Duration networkTimeout(SparkEnv env) {
        return Duration.ofSeconds(env.conf().getTimeAsSeconds("spark.network.timeout", "120s"));
    }

    private boolean has(String executor) {
        return members.stream().anyMatch(member -> member.executorId().equals(executor));
    }

    /** Returns whether a member may listen at an address. */
    boolean mayListenAt(InetSocketAddress address) {
        return members.stream()
                .anyMatch(member -> member.port() == address.getPort() && mayBeOn(member, address.getAddress()));
    }

    /** Returns whether a member may run on a machine. */
    boolean mayRunOn(InetAddress machine) {
        return members.stream().anyMatch(member -> mayBeOn(member, machine));
    }

    private static boolean mayBeOn(BlockManagerId member, InetAddress machine) {
        try {
            return Arrays.asList(InetAddress.getAllByName(member.host())).contains(machine);
        } catch (UnknownHostException e) {
            // A failing name service must not cut off a healthy executor.
            return true;
        }
    }
}
