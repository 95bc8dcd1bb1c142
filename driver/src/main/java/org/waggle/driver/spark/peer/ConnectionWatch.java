package org.waggle.driver.spark.peer;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.spark.SparkEnv;
import org.apache.spark.storage.BlockManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.driver.spark.peer.BlockConnections.Progress;

/**
 * Looks at this process's {@link BlockConnections} every second, and ends two kinds:
 *
 * <ul>
 *   <li>One that waits in silence for an executor that Spark has removed, or for the shuffle service of a machine
 *       without executors. Spark would wait a network timeout for each retry.
 *   <li>One whose peer has taken no byte for a network timeout. Spark would keep the block that it is sending locked
 *       for ever, and whatever removes that block would wait as long.
 * </ul>
 */
public final class ConnectionWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionWatch.class);
    private static final Set<SparkEnv> WATCHED = ConcurrentHashMap.newKeySet();

    private final SparkEnv env;
    private final BlockConnections connections;
    private final long timeoutSeconds;
    private Map<Channel, Stall> waits = Map.of();
    private Map<Channel, Stall> sends = Map.of();

    /**
     * Its seconds are counted and not read from a clock, so that a pause of this process is not held against a peer.
     */
    private record Stall(Progress at, int seconds) {}

    private ConnectionWatch(SparkEnv env, BlockConnections connections) {
        this.env = env;
        this.connections = connections;
        this.timeoutSeconds = Peers.networkTimeout(env).toSeconds();
    }

    /** Watches until Spark stops. Does nothing in local mode, or if this process is already watched. */
    public static void start() {
        SparkEnv env = SparkEnv.get();
        if (env != null && !env.conf().get("spark.master", "").matches("local(\\[.*)?") && WATCHED.add(env)) {
            Thread thread = new Thread(null, () -> watch(env), "waggle-connection-watch", 0, false);
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static void watch(SparkEnv env) {
        try {
            new ConnectionWatch(env, BlockConnections.of(env)).run();
            WATCHED.remove(env);
        } catch (InterruptedException e) {
            WATCHED.remove(env);
            Thread.currentThread().interrupt();
        } catch (ReflectiveOperationException | ExecutionException | RuntimeException | LinkageError e) {
            LOG.warn("A frozen executor would delay tasks longer: cannot see Spark's connections ({})", e.toString());
        }
    }

    private void run() throws ExecutionException, InterruptedException {
        while (!connections.areClosed()) {
            try {
                endWaitsForRemoved();
                endStalledSends();
            } catch (ExecutionException | InterruptedException e) {
                throw e;
            } catch (Exception e) {
                // Includes checked exceptions, which Scala does not declare. The driver is silent, or Spark is
                // stopping.
                LOG.debug("Cannot check the connections now", e);
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private void endWaitsForRemoved() throws ExecutionException, InterruptedException {
        waits = counted(connections.waiting(), waits);
        if (waits.values().stream().anyMatch(stall -> stall.seconds() > 0)) {
            // The driver is asked second, or an executor that has just joined would seem removed.
            Peers peers = Peers.now(env);
            waits.forEach((connection, stall) -> {
                if (isInVain(stall, peers)) {
                    end(
                            connection,
                            "Spark no longer has an executor at " + stall.at().peer());
                }
            });
        }
    }

    /** A shuffle service outlives the executors of its machine, so it gets time to show that it is merely busy. */
    private boolean isInVain(Stall stall, Peers peers) {
        BlockManager blocks = env.blockManager();
        InetSocketAddress peer = stall.at().peer();
        if (blocks.externalShuffleServiceEnabled()
                && peer.getPort() == blocks.shuffleServerId().port()) {
            return stall.seconds() > timeoutSeconds / 2 && !peers.mayRunOn(peer.getAddress());
        }
        return stall.seconds() > 0 && !peers.mayListenAt(peer);
    }

    private void endStalledSends() throws ExecutionException, InterruptedException {
        sends = counted(connections.sending(), sends);
        sends.forEach((connection, stall) -> {
            if (stall.seconds() >= timeoutSeconds) {
                end(connection, "The peer has read nothing for %d s".formatted(stall.seconds()));
            }
        });
    }

    private static Map<Channel, Stall> counted(Map<Channel, Progress> now, Map<Channel, Stall> before) {
        Map<Channel, Stall> stalls = new HashMap<>();
        now.forEach((connection, at) -> {
            Stall last = before.get(connection);
            stalls.put(connection, new Stall(at, last != null && last.at().equals(at) ? last.seconds() + 1 : 0));
        });
        return stalls;
    }

    /**
     * Spark's handler fails the connection's requests with this exception, and closes it. After a mere close, or any
     * other exception during authentication, Spark would try again.
     */
    private static void end(Channel connection, String reason) {
        connection.pipeline().fireExceptionCaught(new TimeoutException(reason));
    }
}
