package org.waggle.driver.spark.peer;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.EventExecutor;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.apache.spark.SparkEnv;
import org.apache.spark.network.client.TransportClientFactory;
import org.apache.spark.network.server.TransportChannelHandler;
import org.apache.spark.network.server.TransportServer;

/**
 * The connections over which this process moves Spark's blocks: loans, cached shards, replicas, shuffles and
 * broadcasts. Spark and Netty keep them private, so with unknown versions a call may throw a {@link LinkageError} too.
 *
 * @param clients run the connections that this process has opened, to executors and to external shuffle services
 * @param servers runs those that it has accepted
 */
record BlockConnections(List<EventLoopGroup> clients, EventLoopGroup servers) {

    /**
     * How far a connection has got. It stays equal while no byte moves.
     *
     * @param message the identity hash of the first message that is not wholly sent, or 0
     * @param sentBytes how much of that message is sent
     * @param reads how often bytes have arrived; 0 for an accepted connection
     */
    record Progress(InetSocketAddress peer, int message, long sentBytes, long reads) {}

    private static final class ReadCount extends ChannelInboundHandlerAdapter {
        private long reads;

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            reads++;
            context.fireChannelRead(bytes);
        }
    }

    private interface Reading<T> {
        Optional<T> of(Channel connection) throws ReflectiveOperationException;
    }

    static BlockConnections of(SparkEnv env) throws ReflectiveOperationException {
        Object service = env.blockManager().blockTransferService();
        ServerBootstrap server = field(field(service, TransportServer.class), ServerBootstrap.class);
        List<EventLoopGroup> clients = new ArrayList<>();
        // Without an external shuffle service, both are the same.
        for (Object client : Set.copyOf(List.of(service, env.blockManager().blockStoreClient()))) {
            clients.add(field(field(client, TransportClientFactory.class), EventLoopGroup.class));
        }
        return new BlockConnections(clients, server.config().childGroup());
    }

    /** Finds a field by its type, since Scala changes the names. */
    private static <T> T field(Object owner, Class<T> type) throws ReflectiveOperationException {
        Field field = FieldUtils.getAllFieldsList(owner.getClass()).stream()
                .filter(any -> any.getType().equals(type))
                .findFirst()
                .orElseThrow(() -> new NoSuchFieldException(type.getName()));
        return type.cast(FieldUtils.readField(field, owner, true));
    }

    /** Returns whether Spark is stopping or has stopped. */
    boolean areClosed() {
        return clients.stream().anyMatch(EventLoopGroup::isShuttingDown) || servers.isShuttingDown();
    }

    /** Returns the opened connections that wait to be accepted or answered. */
    Map<Channel, Progress> waiting() throws ExecutionException, InterruptedException {
        return read(clients, connection -> {
            if (!connection.isActive()) {
                return Optional.ofNullable(FieldUtils.readField(connection, "requestedRemoteAddress", true))
                        .map(peer -> new Progress((InetSocketAddress) peer, 0, 0, 0));
            }
            return Optional.ofNullable(connection.pipeline().get(TransportChannelHandler.class))
                    .filter(handler -> handler.getResponseHandler().numOutstandingRequests() > 0)
                    .map(handler -> progress(connection, reads(connection)));
        });
    }

    /** Returns the accepted connections that have something left to send. */
    Map<Channel, Progress> sending() throws ExecutionException, InterruptedException {
        return read(
                List.of(servers),
                connection -> Optional.of(connection)
                        .filter(open -> open.isActive()
                                && !open.unsafe().outboundBuffer().isEmpty())
                        .map(open -> progress(open, 0)));
    }

    private static Progress progress(Channel active, long reads) {
        ChannelOutboundBuffer unsent = active.unsafe().outboundBuffer();
        return new Progress(
                (InetSocketAddress) active.remoteAddress(),
                System.identityHashCode(unsent.current()),
                unsent.currentProgress(),
                reads);
    }

    /** Counts from the first call on. */
    private static long reads(Channel connection) {
        ReadCount count = connection.pipeline().get(ReadCount.class);
        if (count == null) {
            count = new ReadCount();
            connection.pipeline().addFirst(count);
        }
        return count.reads;
    }

    /** Reads each connection on its own thread, which alone may touch it. */
    private static <T> Map<Channel, T> read(List<EventLoopGroup> groups, Reading<T> reading)
            throws ExecutionException, InterruptedException {
        Map<Channel, T> values = new HashMap<>();
        for (EventLoopGroup group : groups) {
            for (EventExecutor loop : group) {
                values.putAll(loop.submit(() -> readOn((SingleThreadEventLoop) loop, reading))
                        .get());
            }
        }
        return values;
    }

    private static <T> Map<Channel, T> readOn(SingleThreadEventLoop loop, Reading<T> reading)
            throws ReflectiveOperationException {
        Map<Channel, T> values = new HashMap<>();
        for (Object registered : registeredWith(loop)) {
            // A connection that is closing has no buffer any more.
            if (registered instanceof Channel connection && connection.unsafe().outboundBuffer() != null) {
                reading.of(connection).ifPresent(value -> values.put(connection, value));
            }
        }
        return values;
    }

    private static Collection<?> registeredWith(SingleThreadEventLoop loop) throws ReflectiveOperationException {
        List<Object> channels = new ArrayList<>();
        try {
            loop.registeredChannelsIterator().forEachRemaining(channels::add);
        } catch (UnsupportedOperationException e) {
            // From Netty 4.2 on, only a loop's handler knows them. That of NIO has keys, and the native ones a list.
            Object handler = call(loop, "ioHandler");
            if (!handler.getClass().getSimpleName().equals("NioIoHandler")) {
                return (Collection<?>) call(handler, "registeredChannelsList");
            }
            for (Object key : (Collection<?>) call(handler, "registeredSet")) {
                channels.add(call(call(((SelectionKey) key).attachment(), "handle"), "channel"));
            }
        }
        return channels;
    }

    private static Object call(Object owner, String method) throws ReflectiveOperationException {
        return MethodUtils.invokeMethod(owner, true, method);
    }
}
